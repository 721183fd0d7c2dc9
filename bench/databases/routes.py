"""The two ways in which a client finds the leader: it tries the pods, or it uses a Service."""

import contextlib
from collections.abc import Iterator
from typing import Any

import kube_proxy
from cluster import Object
from stock import StockWriter
from workloads import Group, Workload
from writer import Writer

# The time from a write of the API server to kube-proxy's rules, and the default of its minSyncPeriod.
PROPAGATION = 0.03
MIN_SYNC_PERIOD = 1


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
    """A stock client uses the group's Service, whose changes kube-proxy applies at most once a second."""
    with kube_proxy.service_of(group, PROPAGATION, MIN_SYNC_PERIOD) as address:
        yield StockWriter(group.system, address, group.password)
