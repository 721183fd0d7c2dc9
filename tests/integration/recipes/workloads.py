"""One system as a StatefulGroup or as a StatefulSet, with its client, and what users do to it."""
import json
import time

import manifests
from api_server import wait_for
from clients import CLIENTS, PASSWORD
from cluster import Cluster, Object, is_ready
from writer import Writer

PATIENCE = 600


class Workload:
    kind = ""
    api = ""

    def __init__(self, cluster: Cluster, system: str) -> None:
        self.cluster, self.system = cluster, system
        self.namespace = f"{system}-{self.kind.lower()}"
        self.replicas = 3
        self.selector: dict[str, str] = {}  # of the pods that the client connects to
        self.writer = Writer(CLIENTS[system], lambda: cluster.endpoints(self.namespace, self.selector))

    def objects(self) -> list[Object]:
        raise NotImplementedError

    def complete(self, status: Object) -> bool:
        raise NotImplementedError

    def request_restart(self) -> None:
        raise NotImplementedError

    def kubectl(self, verb: str, *words: str) -> None:
        self.cluster.kubectl(*verb.split(), f"{self.kind}/{self.system}", "--namespace", self.namespace, *words)

    def create(self) -> None:
        objects = self.objects()
        objects[-1]["spec"]["template"]["spec"]["nodeSelector"] = {"pool": self.namespace}
        secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": self.system}, "stringData": {"password": PASSWORD}}
        self.cluster.kubectl("create", "namespace", self.namespace)
        self.cluster.apply(self.namespace, [secret, *objects])
        self.await_rest()

    def read(self) -> Object:
        return self.cluster.get(f"/apis/{self.api}/namespaces/{self.namespace}/{self.kind.lower()}s/{self.system}")

    def uids(self) -> set[str]:
        return {pod["metadata"]["uid"] for pod in self.cluster.pods(self.namespace)}

    def await_rest(self, without: frozenset[str] = frozenset()) -> None:
        def at_rest() -> bool:
            pods = self.cluster.pods(self.namespace)
            if len(pods) != self.replicas or self.uids() & without or not all(is_ready(pod) and "deletionTimestamp" not in pod["metadata"] for pod in pods):
                return False
            time.sleep(0.5)  # between two requests
            now = self.read()
            return now.get("status", {}).get("observedGeneration") == now["metadata"]["generation"] and self.complete(now["status"])
        try:
            wait_for(f"{self.namespace} is at rest", at_rest, PATIENCE)
        except AssertionError as error:
            raise AssertionError(f"{error}\n{json.dumps(self.read().get('status'), indent=1)}") from None

    def restart(self) -> None:
        before = frozenset(self.uids())
        self.request_restart()
        self.await_rest(without=before)

    def drain_all(self) -> None:
        """As in an upgrade of the nodes, the next drain starts at once: only the PDB holds it up."""
        before = frozenset(self.uids())
        for node in self.cluster.nodes(self.namespace):
            self.cluster.kubectl("drain", node, "--delete-emptydir-data", f"--timeout={PATIENCE}s")
            self.cluster.kubectl("uncordon", node)
        self.await_rest(without=before)


class Group(Workload):
    kind, api = "StatefulGroup", "stowage.dev/v1alpha1"

    def objects(self) -> list[Object]:
        return manifests.example(self.system)

    def create(self) -> None:
        """If the example has a Service for the leader, the client uses it. Otherwise the test adds one to watch."""
        super().create()
        spec = self.read()["spec"]
        leader = next(role["name"] for role in spec["roles"] if role["cardinality"] == "One")
        used = leader in spec["services"]["client"].get("roles", [])
        if not used:
            self.kubectl("patch", "--type=merge", "-p", json.dumps({"spec": {"services": {"client": {"roles": [leader]}}}}))
            self.await_rest()
        selector = self.cluster.get(f"/api/v1/namespaces/{self.namespace}/services/{self.system}-0-{leader}")["spec"]["selector"]
        self.cluster.exclusive[self.namespace] = selector
        self.selector = selector if used else {}

    def complete(self, status: Object) -> bool:
        return any(one["type"] == "Ready" and one["reason"] == "AllReady" for one in status.get("conditions", []))

    def request_restart(self) -> None:
        self.kubectl("patch", "--type=merge", "-p", json.dumps({"spec": {"restartTime": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}}))

    def scale(self, replicas: int) -> None:
        self.replicas = replicas
        self.kubectl("scale", f"--replicas={replicas}")
        self.await_rest()


class StatefulSet(Workload):
    """It has no Service for the leader, so its client tries all ready pods."""
    kind, api = "StatefulSet", "apps/v1"

    def objects(self) -> list[Object]:
        *others, group = manifests.example(self.system)
        return others + manifests.stateful_set(group)

    def complete(self, status: Object) -> bool:
        return status.get("availableReplicas") == status.get("updatedReplicas") == self.replicas

    def request_restart(self) -> None:
        self.kubectl("rollout restart")
