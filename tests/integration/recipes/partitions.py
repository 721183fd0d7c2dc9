"""The shapes of network partitions. Clients reach all members in each of them."""

import contextlib
from collections.abc import Iterator

import network
from cluster import Cluster, Object


def sides(shape: str, members: list[Object]) -> list[list[Object]]:
    """The first member is the leader. A member that is on no side reaches all others."""
    minority = len(members) // 2
    return {
        "leader": [members[:1], members[1:]],
        "minority": [members[:minority], members[minority:]],
        "zone": [members[:minority], members[minority:]],
        "followers": [members[-minority:], members[:-minority]],
        "bridge": [members[:minority], members[-minority:]],
        "all": [[member] for member in members],
    }[shape]


@contextlib.contextmanager
def partitioned(cluster: Cluster, shape: str, members: list[Object]) -> Iterator[None]:
    """In the shape "zone", the leader's side also loses the API server and the operator."""
    first, *others = sides(shape, members)
    with contextlib.ExitStack() as stack:
        stack.enter_context(network.cut(first, *others))
        if shape == "zone":
            stack.enter_context(network.cut_from_control_plane(first, cluster.api.line.port))
            for pod in first:
                cluster.tell_nodes("nodes", pod["spec"]["nodeName"], "partition")
                stack.callback(cluster.tell_nodes, "nodes", pod["spec"]["nodeName"], "restore")
        yield
