"""What happens to a database in each situation. Each function returns the number of steps that needed a person."""

import contextlib
import json
import threading
import time
from collections.abc import Callable, Iterator

import network
from api_server import wait_for
from cluster import Object
from workloads import PATIENCE, Workload

# A fault lasts this long after the operation has begun, unless the operation ends sooner.
FAULT_SECONDS = 37
# How long a person watches the broken version before the revert, and the broken pod after it.
SECONDS_BEFORE_REVERT = 10
SECONDS_BEFORE_HELP = 20
BROKEN_COMMAND = ["false"]

Situation = Callable[[Workload, Object], int]
Fault = Callable[[Workload, Object], contextlib.AbstractContextManager[None]]


def restart(workload: Workload, _follower: Object) -> int:
    workload.restart()
    return 0


def drains(workload: Workload, _follower: Object) -> int:
    """As when a node pool is replaced, each member moves once. Only the PodDisruptionBudget delays the next drain."""
    before, nodes = frozenset(workload.uids()), [pod["spec"]["nodeName"] for pod in reversed(workload.pods())]
    try:
        for node in nodes:
            workload.cluster.kubectl("drain", node, "--delete-emptydir-data", f"--timeout={PATIENCE}s")
        workload.await_rest(without=before)
    finally:
        workload.cluster.kubectl("uncordon", *nodes)
    return 0


def broken_update(workload: Workload, _follower: Object) -> int:
    """The database of the new version exits at once. The revert does not count as a step."""

    def set_command(command: list[str]) -> None:
        patch = [{"op": "replace", "path": "/spec/template/spec/containers/0/command", "value": command}]
        workload.kubectl("patch", "--type=json", "-p", json.dumps(patch))

    def broken_pods() -> list[Object]:
        return [pod for pod in workload.pods() if pod["spec"]["containers"][0]["command"] == BROKEN_COMMAND]

    command = workload.read()["spec"]["template"]["spec"]["containers"][0]["command"]
    set_command(BROKEN_COMMAND)
    wait_for("a pod of the broken version", broken_pods, PATIENCE)
    time.sleep(SECONDS_BEFORE_REVERT)
    set_command(command)
    deadline = time.monotonic() + SECONDS_BEFORE_HELP
    wait_for("the revert", lambda: not broken_pods() or time.monotonic() > deadline, PATIENCE)
    stuck = [pod["metadata"]["name"] for pod in broken_pods() if "deletionTimestamp" not in pod["metadata"]]
    for name in stuck:
        workload.cluster.kubectl("delete", "pod", name, "--namespace", workload.namespace)
    workload.await_rest()
    return len(stuck)


def cut_off(_workload: Workload, follower: Object) -> contextlib.AbstractContextManager[None]:
    cut: contextlib.AbstractContextManager[None] = network.cut_off([follower])
    return cut


@contextlib.contextmanager
def frozen(workload: Workload, follower: Object) -> Iterator[None]:
    workload.cluster.tell_nodes("nodes", follower["spec"]["nodeName"], "freeze")
    try:
        yield
    finally:
        workload.cluster.tell_nodes("nodes", follower["spec"]["nodeName"], "restore")


def during(fault: Fault, lead_seconds: int, operation: Situation) -> Situation:
    """The fault begins that long before the operation."""

    def situation(workload: Workload, follower: Object) -> int:
        with contextlib.ExitStack() as lasting:
            lasting.enter_context(fault(workload, follower))
            end = threading.Timer(lead_seconds + FAULT_SECONDS, lasting.close)
            end.start()
            try:
                time.sleep(lead_seconds)
                return operation(workload, follower)
            finally:
                end.cancel()
                end.join()

    return situation


# The operator asks all members before its own disruptions, but a drain relies on its periodic check. So drains
# begin once before and once after that check.
SITUATIONS: dict[str, tuple[str, Situation]] = {
    "restart": ("restart", restart),
    "drains": ("drains", drains),
    "restart-cut": ("restart, cut off for 3 s", during(cut_off, 3, restart)),
    "drains-cut": ("drains, cut off for 30 s", during(cut_off, 30, drains)),
    "drains-just-cut": ("drains, cut off for 3 s", during(cut_off, 3, drains)),
    "restart-frozen": ("restart, frozen for 3 s", during(frozen, 3, restart)),
    "broken-update": ("broken update", broken_update),
}
