"""Finds, places and follows the leader by asking the database, so that both sides are measured in the same way."""

import contextlib
import http.client
import json
import shlex
import socket
import threading
import time
from collections.abc import Iterator
from typing import Any

import manifests
from api_server import wait_for
from cluster import Object
from workloads import PATIENCE, Workload

TIMEOUT = 0.5
POLL = 0.25


def ordinal_of(pod: Object) -> int:
    return int(pod["metadata"]["name"].rsplit("-", 1)[1])


def ask_etcd(pod: Object, path: str, body: Object | None = None) -> Any:
    with contextlib.closing(http.client.HTTPConnection(pod["status"]["podIP"], 2379, 5 if body else TIMEOUT)) as line:
        line.request("POST", f"/v3/{path}", json.dumps(body or {}))
        return json.load(line.getresponse())


def leads(workload: Workload, pod: Object) -> bool:
    with contextlib.suppress(Exception):  # A member that does not answer does not lead.
        address = pod["status"]["podIP"]
        if workload.system == "etcd":
            status = ask_etcd(pod, "maintenance/status")
            return bool(status["leader"] == status["header"]["member_id"])
        if workload.system == "valkey":
            with contextlib.closing(workload.client(address, TIMEOUT)) as connection:
                return bool(connection.call("ROLE")[0] == b"master")
        if workload.system == "postgresql":
            with contextlib.closing(http.client.HTTPConnection(address, 8008, TIMEOUT)) as line:
                line.request("HEAD", "/primary")
                return line.getresponse().status == 200
        with socket.create_connection((address, 2181), TIMEOUT) as peer, peer.makefile("rb") as answer:
            peer.sendall(b"srvr")
            return b"Mode: leader" in answer.read()
    return False


def find_leader(workload: Workload) -> Object:
    return wait_for("a leader", lambda: next((pod for pod in workload.pods() if leads(workload, pod)), None), PATIENCE)


def possible_leaders(system: str) -> tuple[int, ...]:
    """ZooKeeper has no switchover, and elects the highest ID among the members that are in sync."""
    return (1, 2) if system == "zookeeper" else (0, 1, 2)


def run_hook(workload: Workload, pod: Object, hook: str, **variables: str) -> bool:
    """Runs a command of the recipe in the pod's main container, and returns whether it has succeeded."""
    command = manifests.example(workload.system)[-1]["spec"]["agent"][hook]["command"]
    words = ["kubectl", "exec", pod["metadata"]["name"], "-n", workload.namespace, "-c", workload.system, "--", "env"]
    try:
        workload.cluster.shell(shlex.join([*words, *(f"{k}={v}" for k, v in variables.items()), *command]))
    except AssertionError:
        return False
    return True


def move_leader(workload: Workload, leader: Object, successor: Object) -> None:
    if workload.system == "etcd":
        target = ask_etcd(successor, "maintenance/status")["header"]["member_id"]
        ask_etcd(leader, "maintenance/transfer-leadership", {"targetID": target})
    elif workload.system == "zookeeper":
        # A new transaction makes both followers equally recent, so that their IDs decide.
        workload.writer.until_it_works(lambda connection: connection.prepare())
        workload.cluster.kubectl("delete", "pod", leader["metadata"]["name"], "--namespace", workload.namespace)
        workload.await_rest(without=frozenset([leader["metadata"]["uid"]]))
    else:
        name = successor["metadata"]["name"]
        host = f"{name}.{successor['spec']['subdomain']}.{workload.namespace}.svc"
        variables = {"OPERATION_ID": "bench/SwitchoverTo/1", "CANDIDATE": name, "CANDIDATE_HOST": host}
        run_hook(workload, leader, "switchover", **{f"STOWAGE_{key}": value for key, value in variables.items()})


def await_sync(workload: Workload) -> None:
    """A StatefulSet does not know whether its members are in sync."""
    if workload.system in ("valkey", "postgresql"):
        wait_for(
            "all members are in sync",
            lambda: all(run_hook(workload, pod, "postRestart") for pod in workload.pods()),
            PATIENCE,
            0.5,
        )
    workload.await_rest()


def place_leader(workload: Workload, ordinal: int) -> None:
    """Returns when that member leads, and all members are in sync."""

    def is_placed() -> bool:
        await_sync(workload)
        if ordinal_of(leader := find_leader(workload)) == ordinal:
            return True
        move_leader(workload, leader, workload.pods()[ordinal])
        return False

    wait_for(f"member {ordinal} leads", is_placed, PATIENCE)


@contextlib.contextmanager
def following_leader(workload: Workload) -> Iterator[list[int]]:
    """Yields the ordinals of the members that have led, in order."""
    leaders, stop = [ordinal_of(find_leader(workload))], threading.Event()

    def follow() -> None:
        while not stop.is_set():
            pods = sorted(workload.pods(), key=lambda pod: ordinal_of(pod) != leaders[-1])
            now = next((ordinal_of(pod) for pod in pods if leads(workload, pod)), leaders[-1])
            if now != leaders[-1]:
                leaders.append(now)
            time.sleep(POLL)

    thread = threading.Thread(target=follow, daemon=True)
    thread.start()
    try:
        yield leaders
    finally:
        stop.set()
        thread.join()
