"""Gives a Service an address in the test's network namespace, and routes it as kube-proxy does: open connections stay with their pod."""

import contextlib
import itertools
import queue
import threading
import time
from collections.abc import Iterator

from api_server import run
from cluster import is_ready
from workloads import Group

POLL = 0.005
REFUSING_ADDRESS = "10.255.255.254"
NUMBERS = itertools.count(1)


def route(table: str, address: str, endpoints: list[str]) -> None:
    """There is always a rule, because the kernel would otherwise stop translating the open connections."""
    endpoints = endpoints or [REFUSING_ADDRESS]
    choices = ", ".join(f"{number} : {endpoint}" for number, endpoint in enumerate(endpoints))
    rule = f"ip daddr {address} dnat to numgen random mod {len(endpoints)} map {{ {choices} }};"
    chain = f"chain rules {{ type nat hook output priority -100; {rule} }}"
    run("nft", f"add table ip {table}; flush table ip {table}; table ip {table} {{ {chain}; }}")


@contextlib.contextmanager
def service_of(group: Group, delay: float, pause: float = 0) -> Iterator[str]:
    """Yields the address of the leader's Service if the recipe has one, and otherwise that of a Service for all members.

    Each change takes effect after `delay` seconds. The next one is noticed `pause` seconds later, like kube-proxy's minSyncPeriod.
    """
    number, cluster, stop = next(NUMBERS), group.cluster, threading.Event()
    table, address = f"service{number}", f"10.255.{number // 256}.{number % 256}"
    changes: queue.SimpleQueue[tuple[float, list[str]]] = queue.SimpleQueue()
    with group.leader_selectors() if group.selector else contextlib.nullcontext([group.labels]) as selectors:

        def endpoint_slice() -> set[tuple[str, bool, bool]]:
            return {
                (pod["status"]["podIP"], is_ready(pod), "deletionTimestamp" in pod["metadata"])
                for pod in cluster.pods(group.namespace, selectors[-1])
                if "podIP" in pod["status"]
            }

        def watch(seen: object) -> None:
            while not stop.wait(POLL):
                if (now := endpoint_slice()) != seen:
                    seen = now
                    changes.put((time.monotonic() + delay, cluster.endpoints(group.namespace, selectors[-1])))
                    stop.wait(pause and delay + pause)
            changes.put((0, []))

        def apply() -> None:
            while not stop.is_set():
                due, endpoints = changes.get()
                stop.wait(due - time.monotonic())
                route(table, address, endpoints)

        threads = [threading.Thread(target=watch, args=[endpoint_slice()]), threading.Thread(target=apply)]
        route(table, address, cluster.endpoints(group.namespace, selectors[-1]))
        for thread in threads:
            thread.start()
        try:
            yield address
        finally:
            stop.set()
            for thread in threads:
                thread.join()
            run("nft", "delete", "table", "ip", table)
