#!/usr/bin/env python3
"""What only the Valkey recipe does, with real servers.

tests/integration/recipes/valkey_test.py BUILD [unittest's arguments]
"""

import concurrent.futures
import contextlib
import json
import pathlib
import re
import sys
import tempfile
import unittest
from collections.abc import Callable

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import clients
import network
import volumes
from api_server import wait_for
from cluster import Object
from workloads import PATIENCE, Group, clients_of, create_all, open_cluster

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()


def call(group: Group, pod: Object, *words: object, port: int = 6379) -> list:
    with contextlib.closing(group.client(pod["status"]["podIP"], 60)) as connection:
        connection.line.port = port
        return connection.call(*words)


def quorums(group: Group, pod: Object) -> tuple[int, int]:
    state = call(group, pod, "SENTINEL", "PRIMARY", "db", port=26379)
    return int(call(group, pod, "CONFIG", "GET", "min-replicas-to-write")[1]), int(state[state.index(b"quorum") + 1])


def await_status(group: Group, pattern: str) -> str:
    return wait_for(pattern, lambda: re.search(pattern, json.dumps(group.read().get("status"))), PATIENCE, 1)[0]


def await_sentinel(group: Group, pod: Object, field: str, pattern: str) -> str:
    """Returns that field of SENTINEL PRIMARY once it matches. The guard can restart the Sentinel meanwhile."""

    def value() -> str:
        with contextlib.suppress(clients.valkey.ConnectionError):
            state = call(group, pod, "SENTINEL", "PRIMARY", "db", port=26379)
            text = state[state.index(field.encode()) + 1].decode()
            return text if re.search(pattern, text) else ""
        return ""

    return wait_for(f"Sentinel's {field} matches {pattern}", value, PATIENCE)


def is_replica(group: Group, pod: Object) -> bool:
    """Sentinel disconnects the clients of a server whose role it changes."""
    with contextlib.suppress(clients.valkey.ConnectionError):
        return call(group, pod, "ROLE")[0] == b"slave"
    return False


def await_agreement(group: Group) -> None:
    """Waits until all Sentinels name the one primary, and both replicas follow it."""

    def agree() -> bool:
        pods = group.pods()
        named = {await_sentinel(group, pod, "ip", ".").split(".")[0] for pod in pods}
        roles = {pod["metadata"]["name"]: call(group, pod, "ROLE") for pod in pods}
        return named == {name for name, role in roles.items() if b"connected" not in role} and len(named) == 1

    wait_for("the Sentinels agree with the servers", agree, PATIENCE, 0.5)
    group.await_rest()


def await_epoch(group: Group, pods: list[Object], epoch: int) -> None:
    for pod in pods:
        await_sentinel(group, pod, "config-epoch", f"^{epoch}$")


class Valkey(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = open_cluster(cls.enterClassContext(contextlib.ExitStack()), BUILD, systems=["valkey"])
        cls.group = Group(cls.cluster, "valkey")
        create_all([cls.group])

    def dump_with(self, number: int) -> pathlib.Path:
        primary, folder = self.group.members()[0], pathlib.Path(tempfile.mkdtemp(dir=self.cluster.folder))
        call(self.group, primary, "SADD", "numbers", number)
        call(self.group, primary, "SAVE")
        _, volume = self.cluster.volume(self.group.namespace, f"data-{primary['metadata']['name']}")
        (volume / "dump.rdb").rename(folder / "dump.rdb")
        return folder

    def restore(self, group: Group, folders: list[pathlib.Path]) -> None:
        for ordinal, folder in enumerate(folders):
            self.cluster.apply(group.namespace, volumes.restored(group, ordinal, folder))
        group.submit()

    def test_a_second_group_in_the_namespace_serves_the_dump_that_a_person_chooses(self) -> None:
        second = Group(self.cluster, "valkey", "staging")
        older, newer = self.dump_with(-10), self.dump_with(-11)
        # The same data in the format of Redis 7.4. The checksum 0 is not checked.
        (newer / "dump.rdb").write_bytes(b"REDIS0012" + (newer / "dump.rdb").read_bytes()[9:-8] + bytes(8))
        self.restore(second, [newer, older])
        command = await_status(second, r"kubectl exec staging-0-0 .*?seed\.sh")
        self.cluster.shell(command)
        await_status(second, "RDB format version 12")
        command = command.replace("-0-0", "-0-1")
        self.cluster.shell(command)
        second.await_rest()
        self.assertEqual(second.writer.read() & {-10, -11}, {-10})
        self.assertEqual(self.group.writer.read() & {-10, -11}, {-10, -11})
        _, volume = self.cluster.volume(second.namespace, "data-staging-0-0")
        self.assertEqual(next(volume.glob("set-aside/*/dump.rdb")).read_bytes(), (newer / "dump.rdb").read_bytes())
        with self.assertRaisesRegex(AssertionError, "the shard has a primary"):
            self.cluster.shell(command)
        second.delete()

    def test_a_replica_without_a_working_guard_cannot_be_promoted(self) -> None:
        replica = self.group.members()[-1]
        name, namespace = replica["metadata"]["name"], self.group.namespace

        def signal_guard(signal: str) -> None:
            script = f'kill -{signal} $(grep -lszx "/recipe/guard[.]sh" /proc/[0-9]*/cmdline | cut -d/ -f3) || true'
            self.cluster.shell(f"kubectl exec {name} -n {namespace} -c valkey -- sh -c '{script}'")

        def priority() -> int:
            return int(call(self.group, replica, "CONFIG", "GET", "replica-priority")[1])

        for signal in ("CONT", "KILL"):
            signal_guard("STOP")
            wait_for("the replica is excluded", lambda: priority() == 0, PATIENCE, 1)
            await_status(self.group, "guard.sh has stopped working")
            signal_guard(signal)
            wait_for("the guard works again", lambda: priority() == 100, PATIENCE, 1)
            self.group.await_rest()

    def test_a_replica_that_is_cut_off_after_a_failover_starts_no_election(self) -> None:
        group = self.group
        former, *others = members = group.members()
        name, node = former["metadata"]["name"], former["spec"]["nodeName"]
        self.cluster.tell_nodes("nodes", node, "freeze")
        for pod in others:
            await_sentinel(group, pod, "ip", f"^(?!{name})")
        self.cluster.tell_nodes("nodes", node, "restore")
        wait_for("the demotion", lambda: is_replica(group, former), PATIENCE)
        group.await_rest()
        # The Sentinel that has led the failover has the old reports, and either of the two may have led it.
        self.cluster.shell(f"kubectl stowage switchover {group.name} -n {group.namespace} --to {name}")
        group.await_rest()
        for replica in others:
            await_sentinel(group, replica, "flags", "^master$")
            with network.cut([replica], [pod for pod in members if pod is not replica]):
                self.assertNotIn("failover_in_progress", await_sentinel(group, replica, "flags", "s_down"))
            wait_for("the replica is back", lambda pod=replica: b"connected" in call(group, pod, "ROLE"), PATIENCE)
            group.await_rest()
        states = [state for pod in group.pods() for state in pod["status"]["initContainerStatuses"]]
        self.assertEqual({state["restartCount"] for state in states}, {0})

    def assert_one_failover_without_loss(self, fault: Callable[[Object, list[Object], int], None]) -> None:
        """The fault gets the primary, the replicas and the epoch of the failover."""
        primary, *replicas = self.group.members()
        epoch = int(await_sentinel(self.group, primary, "config-epoch", ".")) + 1
        with clients_of(self.group) as writers:
            fault(primary, replicas, epoch)
            await_agreement(self.group)
        self.assertEqual([writer.lost() for writer in writers], [[], []])
        self.assertEqual(await_sentinel(self.group, primary, "config-epoch", "."), str(epoch))

    def test_dns_fails_during_a_switchover(self) -> None:
        def fault(primary: Object, replicas: list[Object], epoch: int) -> None:
            command = f"kubectl stowage switchover {self.group.name} -n {self.group.namespace}"
            with concurrent.futures.ThreadPoolExecutor() as pool:
                switchover = pool.submit(self.cluster.shell, command)
                wait_for("the demotion", lambda: is_replica(self.group, primary), PATIENCE, 0.02)
                with self.cluster.without_dns(self.group.namespace):
                    await_epoch(self.group, [primary, *replicas], epoch)
                switchover.result()

        self.assert_one_failover_without_loss(fault)

    def test_dns_fails_together_with_the_primary(self) -> None:
        def fault(primary: Object, replicas: list[Object], epoch: int) -> None:
            with self.cluster.without_dns(self.group.namespace):
                self.cluster.tell_nodes("nodes", primary["spec"]["nodeName"], "freeze")
                await_epoch(self.group, replicas, epoch)
            self.cluster.tell_nodes("nodes", primary["spec"]["nodeName"], "restore")

        self.assert_one_failover_without_loss(fault)

    def test_a_sentinel_starts_from_the_state_that_it_has_saved_without_dns(self) -> None:
        replica = self.group.members()[-1]
        with self.cluster.without_dns(self.group.namespace):
            for _ in range(2):
                await_sentinel(self.group, replica, "ip", ".")
                call(self.group, replica, "SENTINEL", "FLUSHCONFIG", port=26379)
                with contextlib.suppress(clients.valkey.ConnectionError):
                    call(self.group, replica, "SHUTDOWN", port=26379)
        await_sentinel(self.group, replica, "num-slaves", "^2$")
        await_agreement(self.group)

    def test_one_snapshot_of_a_replica_in_all_volumes(self) -> None:
        primary, replica, _ = self.group.members()
        call(self.group, primary, "SADD", "numbers", -20)
        wait_for("the replica has the write", lambda: call(self.group, replica, "SISMEMBER", "numbers", -20))
        snapshot = volumes.snapshot(self.group, replica)
        self.group.delete()
        self.restore(self.group, [snapshot] * 3)
        self.group.await_rest()
        self.assertIn(-20, self.group.writer.read())

    def test_quorums_follow_the_number_of_members(self) -> None:
        def await_quorums(*expected: int) -> None:
            wait_for(str(expected), lambda: {quorums(self.group, pod) for pod in self.group.pods()} == {expected})

        with clients_of(self.group) as writers:
            self.group.scale(5)
            await_quorums(2, 3)
            self.group.scale(3)
            await_quorums(1, 2)
        self.assertEqual([writer.lost() for writer in writers], [[], []])

    def test_reaching_maxmemory_is_an_outage(self) -> None:
        primary = self.group.members()[0]
        call(self.group, primary, "CONFIG", "SET", "maxmemory", 1)
        await_status(self.group, "has reached maxmemory")
        self.assertEqual(self.group.conditions()["Available"]["reason"], "WritesFail")
        call(self.group, primary, "CONFIG", "SET", "maxmemory", 0)
        wait_for("the outage ends", lambda: self.group.conditions()["Available"]["status"] == "True", PATIENCE, 1)

    def test_the_status_names_a_changed_password(self) -> None:
        delete = "delete", "pod", self.group.members()[-1]["metadata"]["name"], "-n", self.group.namespace
        self.group.set_secret({"password": "changed"})
        self.cluster.kubectl(*delete)
        await_status(self.group, "reject this pod's password")
        self.group.set_secret({"password": self.group.password})
        self.cluster.kubectl(*delete)
        self.group.await_rest()


if __name__ == "__main__":
    unittest.main(failfast=True)
