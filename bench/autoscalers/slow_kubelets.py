"""Simulated kubelets whose pods take time to start. The recorder shares their watches."""

import hollow_kubelet
import hollow_status
import objects
from recorder import Recorder
from workloads import NAMESPACE, Json

START_SECONDS = 5
NOT_READY = "node.kubernetes.io/not-ready"


class SlowKubelets(hollow_kubelet.Kubelets):  # type: ignore[misc]
    def __init__(self, kubeconfig: str, recorder: Recorder) -> None:
        super().__init__(hollow_kubelet.Api(kubeconfig))
        self.recorder = recorder
        self.pods = hollow_kubelet.Informer(self.api, "/api/v1/pods?", self.on_pod)
        self.bound: set[str] = set()

    def on_node(self, node: Json) -> None:
        """Also removes the not-ready taint, which spares the node lifecycle controller and its Leases."""
        self.recorder.on_node(node)
        name, taints = node["metadata"]["name"], node["spec"].get("taints", [])
        path = f"/api/v1/nodes/{name}"
        if status := hollow_status.of_node(node):
            self.queue_of(node).add(lambda: self.report(self.nodes, path, node, status))
        elif any(taint["key"] == NOT_READY for taint in taints):
            # Cluster Autoscaler's provider gives all nodes of a group the same hostname.
            metadata = {"resourceVersion": node["metadata"]["resourceVersion"], "labels": {objects.HOSTNAME: name}}
            patch = {"metadata": metadata, "spec": {"taints": [each for each in taints if each["key"] != NOT_READY]}}
            self.queue_of(node).add(lambda: self.api.write("PATCH", path, patch, "merge-patch+json"))

    def on_pod(self, pod: Json) -> None:
        self.recorder.on_pod(pod)
        metadata = pod["metadata"]
        if "nodeName" not in pod["spec"]:
            return
        if metadata["uid"] not in self.bound:
            self.bound.add(metadata["uid"])
            self.queue_of(pod).add(
                lambda: self.start_pod(pod), START_SECONDS if metadata["namespace"] == NAMESPACE else 0
            )
        if "deletionTimestamp" in metadata:
            super().on_pod(pod)

    def start_pod(self, pod: Json) -> None:
        """Repeats until the watch shows the result, because a report can conflict with another write."""
        current = self.pods.objects.get(self.pods.key(pod))
        if current and current["metadata"]["uid"] == pod["metadata"]["uid"] and current["status"]["phase"] == "Pending":
            super().on_pod(current)
            self.queue_of(pod).add(lambda: self.start_pod(pod), 1)
