"""A cluster in which Stowage is not alone, and scenarios that run on it with Stowage and as a control."""

import collections
import contextlib
import pathlib
import time
from collections.abc import Callable
from typing import Any

from .api import MERGE
from .builders import GPU, HOSTNAME, KUBE_SCHEDULER, STOWAGE, ZONE, node, priority_class, template
from .commands import command, wait_for
from .control_plane import ControlPlane
from .kubelets import ENDS_AS, Kubelets, condition, has_ended
from .metrics_server import serve_pod_metrics

NOT_READY = {"key": "node.kubernetes.io/not-ready", "effect": "NoSchedule"}
PRIORITIES = {"placeholder": -10, "high": 1000, "infrastructure": 1_000_000}
# Owners come first, so that deleting in this order leaves nothing behind.
WORKLOADS = {"Deployment": "apps", "StatefulSet": "apps", "DaemonSet": "apps", "Job": "batch", "ReplicaSet": "apps"}


class SharedCluster(ControlPlane):
    """The real kube-scheduler, the real controllers of workloads, and Stowage."""

    def __init__(self, build: pathlib.Path, config: str = "", controllers: tuple[str, ...] = ()) -> None:
        super().__init__("--no-node-taints")
        self.build = build
        try:
            for name, value in PRIORITIES.items():
                self.api.create(priority_class(name, value))
            if "horizontal-pod-autoscaler" in controllers:
                serve_pod_metrics(self)
            self.start_controllers(*(kind.lower() for kind in WORKLOADS), "disruption", *controllers)
            self.start_kube_scheduler()
            self.start_stowage(build, config=config)
        except BaseException:
            self.close()
            raise

    def with_control(self, play: Callable[[Scenario], Any]) -> tuple[Any, Any]:
        """Returns the result of a scenario with Stowage, and its result when kube-scheduler places all pods."""
        results = []
        for scheduler in (STOWAGE, KUBE_SCHEDULER):
            with Scenario(self, scheduler) as scenario:
                results.append(play(scenario))
        return results[0], results[1]

    def plugin(self, *words: str) -> str:
        plugin = self.build / "cmd/kubectl-stowage/kubectl-stowage"
        done = command(plugin, *words, "--kubeconfig", self.kubeconfig, check=False)
        assert done.returncode in (0, 1), done.stderr
        return done.stdout


class Scenario(contextlib.ExitStack):
    """A new namespace and its nodes. Give `scheduler` to the pods that opt in to Stowage."""

    def __init__(self, cluster: SharedCluster, scheduler: str = STOWAGE) -> None:
        super().__init__()
        self.cluster, self.api, self.scheduler = cluster, cluster.api, scheduler
        self.namespace = self.api.must("POST", "/api/v1/namespaces", {"metadata": {"generateName": "s"}})["metadata"][
            "name"
        ]
        self.kubelets = Kubelets(cluster, self.namespace)
        self.callback(self._delete_everything)
        self.callback(self.kubelets.close)
        self.add_workload(
            "DaemonSet",
            "network",
            KUBE_SCHEDULER,
            tolerations=[{"operator": "Exists"}],
            priorityClassName="infrastructure",
        )

    def _delete_everything(self) -> None:
        def deletes_nothing() -> bool:
            query = "?gracePeriodSeconds=0&propagationPolicy=Background"
            return (
                sum(
                    len(self.api.must("DELETE", self.path(kind) + query)["items"] or ()) for kind in (*WORKLOADS, "Pod")
                )
                == 0
            )

        wait_for("all workloads are deleted", deletes_nothing)
        self.api.must("DELETE", "/api/v1/nodes")

    def path(self, kind: str, name: str = "") -> str:
        group = f"/apis/{WORKLOADS[kind]}" if kind in WORKLOADS else "/api"
        return f"{group}/v1/namespaces/{self.namespace}/{kind.lower()}s/{name}".rstrip("/")

    def add_nodes(self, count: int, cores: int = 4, taints=(), per_zone: int = 1) -> list[str]:
        """Each node has a GPU, a DaemonSet pod, a Failed and a Completed pod. `cores` are left for other pods."""
        known = self.kubelets.allocatable
        for number in range(len(known), len(known) + count):
            name = f"{self.namespace}-{number}"
            known[name] = {"cpu": f"{1000 * cores + 100}m", "memory": "16Gi", "pods": "110", GPU: "1"}
            for phase in ("Failed", "Succeeded"):
                self.add_pod(
                    f"{phase.lower()}-{number}", self.scheduler, cpu=str(cores), nodeName=name, labels={ENDS_AS: phase}
                )
        wait_for(
            "the leftover pods have ended",
            lambda: sum(map(has_ended, self.pods("failed", "succeeded"))) == 2 * len(known),
        )
        for number, name in list(enumerate(known))[-count:]:
            labels = {HOSTNAME: name, ZONE: f"zone-{number // per_zone}"}
            self.api.create(node(name, known[name], labels, ready=True, taints=taints))
        self.await_running(len(known), "network")
        return list(known)[-count:]

    def untaint(self, node: str) -> None:
        self.api.must("PATCH", f"/api/v1/nodes/{node}", {"spec": {"taints": None}}, MERGE)

    def add_pod(self, name: str, scheduler: str, **options: Any) -> None:
        """The pod web-1 belongs to the app web. The options are those of template()."""
        pod = template(name.split("-")[0], scheduler, **options)
        pod["metadata"]["name"] = name
        self.api.must("POST", self.path("Pod"), pod)

    def add_workload(self, kind: str, name: str, scheduler: str, replicas: int | None = None, **options: Any) -> None:
        spec = {"selector": {"matchLabels": {"app": name}}} | ({} if replicas is None else {"replicas": replicas})
        if kind == "Job":
            spec, options = {"parallelism": replicas, "completions": replicas}, {"restartPolicy": "Never", **options}
        self.api.must(
            "POST",
            self.path(kind),
            {"metadata": {"name": name}, "spec": spec | {"template": template(name, scheduler, **options)}},
        )

    def restart(self, kind: str, name: str) -> None:
        """The new pods have the annotation `restarted`."""
        patch = {"spec": {"template": {"metadata": {"annotations": {"restarted": str(time.time())}}}}}
        self.api.must("PATCH", self.path(kind, name), patch, MERGE)

    def pods(self, *apps: str) -> list[dict]:
        pods = (pod for pod in self.kubelets.pods() if pod["metadata"]["labels"]["app"] in apps)
        return [pod for pod in pods if "deletionTimestamp" not in pod["metadata"]]

    def running(self, *apps: str) -> list[dict]:
        return [pod for pod in self.pods(*apps) if pod["status"]["phase"] == "Running"]

    def unschedulable(self, *apps: str) -> list[dict]:
        return [pod for pod in self.pods(*apps) if condition(pod, "PodScheduled").get("reason") == "Unschedulable"]

    def await_running(self, count: int, *apps: str) -> None:
        try:
            wait_for(f"{count} pods of {apps} run", lambda: len(self.running(*apps)) >= count, 120)
        except AssertionError as error:
            for pod in self.pods(*apps):
                place = pod["spec"].get("nodeName") or condition(pod, "PodScheduled").get("message")
                error.add_note(f"{pod['metadata']['name']} is {pod['status']['phase']}: {place}")
            raise

    def await_unschedulable(self, count: int, *apps: str) -> None:
        wait_for(f"{count} pods of {apps} are unschedulable", lambda: len(self.unschedulable(*apps)) >= count, 120)

    def most_at_once(self, domain_of: Callable[[str], object], *apps: str) -> int:
        """Returns the largest number of these pods that were ever bound in one domain. `domain_of` gets a node's name."""
        counts, most = collections.Counter(), 0
        for change, pod in list(self.kubelets.history):
            if pod["metadata"]["labels"]["app"] in apps:
                counts[domain_of(pod["spec"]["nodeName"])] += change
                most = max(most, *counts.values())
        return most
