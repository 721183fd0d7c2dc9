"""Valkey in cluster mode: its client, the group of examples/valkey-cluster, and a StatefulSet like those of public charts."""

import contextlib
import itertools
import json
import threading
from collections.abc import Iterator
from typing import Any

from api_server import wait_for
from clients import Valkey, valkey
from cluster import Cluster, Object
from workloads import PATIENCE, Group, StatefulSet, Workload

SYSTEM = "valkey-cluster"
KEYS = [f"numbers-{number}" for number in range(32)]
PERIOD, TIMEOUT = 0.02, 2  # seconds between two writes, and until a write counts as failed
ERRORS = (OSError, valkey.ValkeyError)


def call(pod: Object, *words: object) -> Any:
    with contextlib.closing(Valkey(pod["status"]["podIP"], 30)) as connection:
        return connection.call(*words)


class Client:
    """Follows redirections, but repeats no failed write. After a redirection or a failure it looks up all keys again."""

    def __init__(self, workload: Workload) -> None:
        self.workload, self.turns = workload, itertools.count()
        self.connections: dict[str, Valkey] = {}
        self.owners: dict[str, str] = {}
        self.acknowledged: set[int] = set()
        self.errors: list[str] = []
        self.streak = 0  # writes since the last failure

    def send(self, address: str, *words: object) -> Any:
        if address not in self.connections:
            self.connections[address] = Valkey(address, TIMEOUT)
        return self.connections[address].call(*words)

    def look_up(self) -> dict[str, str]:
        seeds = sorted(self.workload.cluster.endpoints(self.workload.namespace))
        for _ in seeds:
            with contextlib.suppress(*ERRORS):
                ranges = self.send(seeds[next(self.turns) % len(seeds)], "CLUSTER", "SLOTS")
                owners = {
                    key: primary[0].decode()
                    for first, last, primary, *_ in ranges
                    for key in KEYS
                    if first <= valkey.crc.key_slot(key.encode()) <= last
                }
                if len(owners) == len(KEYS):
                    return owners
        raise OSError("no member knows all slots")

    def call(self, command: str, key: str, *words: object) -> Any:
        owners, self.owners = self.owners or self.look_up(), {}
        address = owners[key]
        for redirections in range(16):
            try:
                reply = self.send(address, command, key, *words)
            except valkey.ResponseError as error:
                if not str(error).startswith("MOVED"):
                    raise
                address = str(error).split()[-1].rpartition(":")[0]
            else:
                self.owners = {} if redirections else owners
                return reply
        raise OSError("too many redirections")

    def write(self, stop: threading.Event, numbers: Iterator[int]) -> None:
        while not stop.wait(PERIOD):
            number = next(numbers)
            try:
                self.call("SADD", KEYS[number % len(KEYS)], number)
                self.acknowledged.add(number)
                self.streak += 1
            except ERRORS as error:
                self.errors.append(str(error))
                self.streak = 0

    def serves(self) -> bool:
        return self.streak >= 2 * len(KEYS)

    @contextlib.contextmanager
    def writing(self, numbers: Iterator[int]) -> Iterator[None]:
        """Each key is written before and after the block."""
        stop = threading.Event()
        thread = threading.Thread(target=self.write, args=[stop, numbers], daemon=True)
        thread.start()
        try:
            wait_for("the first writes", self.serves, PATIENCE)
            self.errors.clear()
            yield
            self.streak = 0
            wait_for("the last writes", self.serves, PATIENCE)
        finally:
            stop.set()
            thread.join()

    def read(self) -> set[int]:
        def attempt() -> set[int]:
            with contextlib.suppress(*ERRORS):
                return {int(number) for key in KEYS for number in self.call("SMEMBERS", key)}
            return set()

        return wait_for("all keys are read", attempt, PATIENCE, 1)


def await_healthy(workload: Workload) -> None:
    """Asks the servers themselves: half of them have slots, the others are in sync, and they know no other node."""
    state = ""
    expected = ["cluster_state:ok", "cluster_slots_ok:16384", f"cluster_known_nodes:{workload.replicas}"]
    expected.append(f"cluster_size:{workload.replicas // 2}")

    def is_healthy(pod: Object) -> bool:
        nonlocal state
        with contextlib.suppress(KeyError, *ERRORS):
            nodes = call(pod, "CLUSTER", "NODES")
            state = (call(pod, "CLUSTER", "INFO") + call(pod, "INFO", "replication") + nodes).decode()
            in_sync = "state=online" in state or "master_link_status:up" in state
            return in_sync and b"fail" not in nodes and set(expected) <= set(state.split())
        return False

    try:
        wait_for("a healthy cluster", lambda: all(map(is_healthy, workload.pods())), PATIENCE, 1)
    except AssertionError as error:
        raise AssertionError(f"{error}\n{state}") from None
    workload.await_rest()


class ShardedGroup(Group):
    """Here `replicas` counts the members of all shards."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, SYSTEM, replicas=6)

    def manifest(self) -> list[Object]:
        objects = Workload.manifest(self)
        objects[-1]["spec"].update(shards=3, replicas=2)
        return objects

    def apply(self) -> None:
        Workload.apply(self)
        await_healthy(self)

    def request_shards(self, shards: int) -> None:
        self.replicas = 2 * shards
        self.kubectl("patch", "--type=merge", "-p", json.dumps({"spec": {"shards": shards}}))

    def set_shards(self, shards: int) -> None:
        self.request_shards(shards)
        self.await_rest()
        await_healthy(self)

    def add_and_remove_a_shard(self) -> None:
        self.set_shards(4)
        self.set_shards(3)


class Control(StatefulSet):
    """The same pods, placed by kube-scheduler. The test runs the commands that an administrator would."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, SYSTEM, replicas=6)

    def objects(self) -> list[Object]:
        objects = super().objects()
        pod = objects[-1]["spec"]["template"]["spec"]
        del pod["schedulerName"], pod["affinity"], pod["containers"][0]["lifecycle"]
        in_sync = 'valkey-cli -h "$POD_IP" info replication | grep -E "role:master|master_link_status:up"'
        pod["containers"][0]["startupProbe"]["exec"]["command"] = ["sh", "-c", in_sync]
        return objects

    def administer(self, *words: str) -> None:
        command = f"valkey-cli --cluster {' '.join(words)} --cluster-yes --cluster-use-atomic-slot-migration"
        self.cluster.shell(f"kubectl exec {self.name}-0 -n {self.namespace} -c valkey -- {command}")

    def addresses(self) -> list[str]:
        return [f"{pod['status']['podIP']}:6379" for pod in self.pods()]

    def apply(self) -> None:
        super().apply()
        self.administer("create", *self.addresses(), "--cluster-replicas 1")
        await_healthy(self)

    def scale(self, replicas: int) -> None:
        self.replicas = replicas
        self.kubectl("scale", f"--replicas={replicas}")
        self.await_rest()

    def await_gossip(self, text: bytes, count: int) -> None:
        def is_known() -> bool:
            return all(call(pod, "CLUSTER", "NODES").count(text) == count for pod in self.pods())

        wait_for("all members know the change", is_known, PATIENCE, 1)

    def add_and_remove_a_shard(self) -> None:
        self.scale(8)
        first = self.addresses()[0]
        primary_id, replica_id = (call(pod, "CLUSTER", "MYID").decode() for pod in self.pods()[-2:])
        for pod in self.pods()[-2:]:
            call(pod, "CLUSTER", "MEET", *first.rsplit(":", 1))
        self.await_gossip(b"master", 5)
        call(self.pods()[-1], "CLUSTER", "REPLICATE", primary_id)
        self.await_gossip(b"slave", 4)
        self.administer("rebalance", first, "--cluster-use-empty-primaries")
        await_healthy(self)
        wait_for("all agree on the slots", lambda: len({slot_owners(pod) for pod in self.pods()}) == 1, PATIENCE, 1)
        self.administer("rebalance", first, f"--cluster-weight {primary_id}=0")
        wait_for("all agree on the slots", lambda: len({slot_owners(pod) for pod in self.pods()}) == 1, PATIENCE, 1)
        for node in (replica_id, primary_id):
            self.administer("del-node", first, node)
        self.scale(6)


def slot_owners(pod: Object) -> tuple[tuple[int, int, bytes], ...]:
    return tuple((first, last, primary[2]) for first, last, primary, *_ in call(pod, "CLUSTER", "SLOTS"))
