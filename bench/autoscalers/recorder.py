"""Counts evictions, outages, their seconds and launched nodes, and prints the timeline that explains them."""

import collections
import time

from harness.kubelets import condition, is_serving
from hollow_status import now
from workloads import KIND, NAMESPACE, Json


class Recorder:
    """One thread may report nodes while another reports pods."""

    def __init__(self) -> None:
        self.counts: collections.Counter[str] = collections.Counter()
        self.last_change = time.monotonic()
        self.states: dict[str, str] = {}
        self.evicted: set[str] = set()
        self.serving: dict[str, set[str]] = collections.defaultdict(set)
        self.down_since: dict[str, float] = {}

    def log(self, text: str) -> None:
        self.last_change = time.monotonic()
        print(f"{now('milliseconds')} {text}\n", end="", flush=True)

    def log_if_changed(self, metadata: Json, state: str) -> None:
        if self.states.get(metadata["uid"]) != state:
            self.states[metadata["uid"]] = state
            self.log(f"{metadata['name']} {state}")

    def on_node(self, node: Json) -> None:
        self.counts["launched"] += node["metadata"]["uid"] not in self.states
        self.log_if_changed(node["metadata"], f"taints={[taint['key'] for taint in node['spec'].get('taints', [])]}")

    def on_pod(self, pod: Json) -> None:
        metadata = pod["metadata"]
        if metadata["namespace"] != NAMESPACE:
            return
        uid, labels = metadata["uid"], metadata["labels"]
        disruption = condition(pod, "DisruptionTarget").get("reason", "")
        annotations = [f"{k}={v}" for k, v in metadata.get("annotations", {}).items() if k.startswith("stowage.dev/")]
        state = "deleted" if "deletionTimestamp" in metadata else pod["status"]["phase"]
        self.log_if_changed(metadata, " ".join([state, pod["spec"].get("nodeName", "-"), disruption, *annotations]))
        if disruption == "EvictionByEvictionAPI" and state == "deleted":
            self.evicted.add(uid)
            self.counts["evictions"] = len(self.evicted)
        serving = self.serving[labels["app"]]
        if is_serving(pod):
            serving.add(uid)
            if (since := self.down_since.pop(labels["app"], None)) is not None:
                self.counts["seconds"] += round(time.monotonic() - since)
        elif uid in serving:
            serving.remove(uid)
            # Every cause counts, so that a pod that is lost through a release does not go unnoticed.
            if not serving:
                self.counts[labels[KIND]] += 1
                self.down_since[labels["app"]] = time.monotonic()
                self.log(f"OUTAGE {labels[KIND]} {labels['app']}")
