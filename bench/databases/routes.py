"""The two ways in which a client finds the leader: it tries the pods, or it uses the leader's Service."""

import contextlib
import threading
import time
from collections.abc import Iterator
from typing import Any

from cluster import Object, is_ready
from workloads import Group, Workload
from writer import Writer

# The time from a write of the API server to kube-proxy's rules, and the default of its minSyncPeriod.
PROPAGATION = 0.03
MIN_SYNC_PERIOD = 1
POLL = 0.005


class PodByPod(Writer):  # type: ignore[misc]  # mypy does not see the harness.
    """Starts at the given pod. After a failed write it tries the next ready pod, in the order of their names."""

    def __init__(self, workload: Workload, first: Object) -> None:
        super().__init__(workload.client, lambda: workload.cluster.endpoints(workload.namespace, workload.labels))
        self.cluster, self.name, self.failed_before = workload.cluster, first["metadata"]["name"], 0

    def connect(self, timeout: float) -> Any:
        ready = {self.cluster.by_address[address]["metadata"]["name"]: address for address in self.addresses()}
        if not ready:
            raise OSError("no pod is ready")
        if self.failed > self.failed_before or self.name not in ready:
            self.name = min((name for name in ready if name > self.name), default=min(ready))
        self.failed_before = self.failed
        return self.client(ready[self.name], timeout)


@contextlib.contextmanager
def through_service(group: Group) -> Iterator[Writer]:
    """The client gets the Service's endpoints as from kube-proxy, which applies changes at most once a second."""
    cluster, stop = group.cluster, threading.Event()
    with group.leader_selectors() as selectors:
        addresses = cluster.endpoints(group.namespace, selectors[-1])

        def endpoint_slice() -> set[tuple[str, bool, bool]]:
            return {
                (pod["status"]["podIP"], is_ready(pod), "deletionTimestamp" in pod["metadata"])
                for pod in cluster.pods(group.namespace, selectors[-1])
                if "podIP" in pod["status"]
            }

        def proxy() -> None:
            nonlocal addresses
            applied = endpoint_slice()
            while not stop.wait(POLL):
                if (now := endpoint_slice()) != applied:
                    applied = now
                    time.sleep(PROPAGATION)
                    addresses = [address for address, ready, _ in now if ready]
                    time.sleep(MIN_SYNC_PERIOD)

        threading.Thread(target=proxy, daemon=True).start()
        try:
            yield Writer(group.client, lambda: addresses)
        finally:
            stop.set()
