"""One system as a StatefulGroup or as a StatefulSet, with its client, and what users do to it."""

import base64
import concurrent.futures
import contextlib
import json
import os
import pathlib
import tempfile
import time
from collections.abc import Callable, Sequence
from typing import Any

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
        self.password = PASSWORD
        self.recipes = manifests.EXAMPLES
        self.writer = Writer(self.client, lambda: cluster.endpoints(self.namespace, self.selector))

    def client(self, address: str, timeout: float) -> Any:
        return CLIENTS[self.system](address, timeout, self.password)

    def leader(self) -> Object | None:
        raise NotImplementedError

    def objects(self) -> list[Object]:
        raise NotImplementedError

    def complete(self, status: Object) -> bool:
        raise NotImplementedError

    def request_restart(self) -> None:
        raise NotImplementedError

    def kubectl(self, verb: str, *words: str) -> None:
        self.cluster.kubectl(*verb.split(), f"{self.kind}/{self.system}", "--namespace", self.namespace, *words)

    def create(self) -> None:
        self.cluster.kubectl("create", "namespace", self.namespace)
        self.set_secret({"password": PASSWORD})
        self.apply()

    def set_secret(self, keys: dict[str, str]) -> None:
        data = {key: base64.b64encode(text.encode()).decode() for key, text in keys.items()}
        self.cluster.apply(
            self.namespace, [{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": self.system}, "data": data}]
        )

    def apply(self) -> None:
        objects = self.objects()
        objects[-1]["spec"]["template"]["spec"]["nodeSelector"] = {"pool": self.namespace}
        self.cluster.apply(self.namespace, objects)
        self.await_rest()

    def read(self) -> Object:
        return self.cluster.get(f"/apis/{self.api}/namespaces/{self.namespace}/{self.kind.lower()}s/{self.system}")

    def uids(self) -> set[str]:
        return {pod["metadata"]["uid"] for pod in self.cluster.pods(self.namespace)}

    def await_rest(self, without: frozenset[str] = frozenset(), meanwhile: Callable[[], None] = lambda: None) -> None:
        def at_rest() -> bool:
            meanwhile()
            pods = self.cluster.pods(self.namespace)
            if (
                len(pods) != self.replicas
                or self.uids() & without
                or not all(is_ready(pod) and "deletionTimestamp" not in pod["metadata"] for pod in pods)
            ):
                return False
            time.sleep(0.5)  # between two requests
            now = self.read()
            return now.get("status", {}).get("observedGeneration") == now["metadata"]["generation"] and self.complete(
                now["status"]
            )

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
        return manifests.example(self.system, self.recipes)

    def leader(self) -> Object | None:
        return next(iter(self.cluster.pods(self.namespace, self.cluster.exclusive[self.namespace])), None)

    def apply(self) -> None:
        """If the example has a Service for the leader, the client uses it. Otherwise the test adds one to watch."""
        super().apply()
        spec = self.read()["spec"]
        leader = next(role["name"] for role in spec["roles"] if role["cardinality"] == "One")
        used = leader in self.objects()[-1]["spec"]["services"]["client"].get("roles", [])
        if not used:
            self.kubectl(
                "patch", "--type=merge", "-p", json.dumps({"spec": {"services": {"client": {"roles": [leader]}}}})
            )
            self.await_rest()
        selector = self.cluster.get(f"/api/v1/namespaces/{self.namespace}/services/{self.system}-0-{leader}")["spec"][
            "selector"
        ]
        self.cluster.exclusive[self.namespace] = selector
        self.cluster.check_leaders(self.namespace)
        self.selector = selector if used else {}

    def complete(self, status: Object) -> bool:
        return any(one["type"] == "Ready" and one["reason"] == "AllReady" for one in status.get("conditions", []))

    def request_restart(self) -> None:
        self.kubectl(
            "patch",
            "--type=merge",
            "-p",
            json.dumps({"spec": {"restartTime": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}}),
        )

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

    def leader(self) -> Object | None:
        """Valkey and PostgreSQL answer the client's read only on the primary."""
        for pod in self.cluster.pods(self.namespace):
            with (
                contextlib.suppress(Exception),
                contextlib.closing(self.client(pod["status"]["podIP"], 10)) as connection,
            ):
                connection.read()
                return pod
        return None

    def complete(self, status: Object) -> bool:
        return status.get("availableReplicas") == status.get("updatedReplicas") == self.replicas

    def request_restart(self) -> None:
        self.kubectl("rollout restart")


def side_by_side(workloads: Sequence[Workload], action: Callable[[Any], None]) -> None:
    cluster = workloads[0].cluster
    with concurrent.futures.ThreadPoolExecutor(len(workloads)) as pool:
        results = {workload.namespace: pool.submit(action, workload) for workload in workloads}
    failures = [
        f"{name}: {result.exception()!r:.40}: {result.exception()}\n{cluster.logs(name)}"
        for name, result in results.items()
        if result.exception()
    ]
    if failures or cluster.violations:
        raise AssertionError("\n".join(failures + cluster.violations))


def open_cluster(stack: contextlib.ExitStack, build: pathlib.Path, loses_nodes: bool = False) -> Cluster:
    keep = os.environ.get("STOWAGE_RECIPES_KEEP")
    folder = pathlib.Path(keep or stack.enter_context(tempfile.TemporaryDirectory(prefix="stowage-recipes."))).resolve()
    folder.mkdir(exist_ok=not keep)
    return Cluster(stack, folder, build, loses_nodes)


def create_all(workloads: Sequence[Workload]) -> None:
    cluster = workloads[0].cluster
    images = manifests.images(sorted({workload.system for workload in workloads}), cluster.build, cluster.folder)
    cluster.start_nodes([workload.namespace for workload in workloads], images)
    side_by_side(workloads, lambda workload: workload.create())
