#!/usr/bin/env python3
"""Stock clients of a Service must write again when the leader has moved, although kube-proxy follows it late.

tests/integration/recipes/stock_clients_test.py BUILD [Valkey | Postgresql | Etcd | Zookeeper | ValkeyCluster]...

STOWAGE_SWITCHOVERS is the number of switchovers of each recipe, 2 by default. faults_test.py lists the other variables.
"""

import collections
import contextlib
import functools
import itertools
import os
import pathlib
import sys
import time
import unittest
from collections.abc import Callable

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import kube_proxy
import manifests
import network
import stock
from api_server import wait_for
from applications import TIMEOUT, Application, applications_of
from clients import valkey
from cluster import Cluster
from valkey_cluster import ShardedGroup
from workloads import PATIENCE, Group, open_cluster

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
SWITCHOVERS = int(os.environ.get("STOWAGE_SWITCHOVERS") or 2)
SYSTEMS = ["etcd", "valkey", "postgresql", "zookeeper"]
# kube-proxy applies changes once a second by default, and once in ten seconds on GKE.
USUAL_DELAY, LONG_DELAY = 1, 10
SECONDS_TO_FOLLOW = 5
SECONDS_OF_CLOSING = 20  # A former primary closes connections for less than this time.


@functools.cache
def shared_cluster() -> Cluster:
    cluster = open_cluster(unittest.enterModuleContext(contextlib.ExitStack()), BUILD, systems=SYSTEMS)
    cluster.start_nodes(["all"], manifests.images(SYSTEMS, BUILD, cluster.folder))
    return cluster


class Recipe(unittest.TestCase):
    @classmethod
    def start(cls, group: Group) -> None:
        cls.group, group.pool = group, "all"
        group.create()
        cls.addClassCleanup(group.kubectl, "delete", f"--timeout={PATIENCE}s")

    def leader(self) -> str:
        return self.group.members()[0]["metadata"]["name"]

    def switch_over(self, flags: str = "") -> None:
        """The operator refuses the request while it cannot confirm that the other members are in sync."""
        group = self.group

        def attempt() -> bool:
            try:
                group.cluster.shell(f"kubectl stowage switchover {group.name} -n {group.namespace} {flags}")
            except AssertionError as error:
                if "remains the leader" not in str(error) and "available and in sync" not in str(error):
                    raise
                return False
            return True

        wait_for("a switchover", attempt, PATIENCE, 1)

    def check(
        self, move: Callable[[], None], times: int = 1, delay: int = USUAL_DELAY, seconds: int = SECONDS_TO_FOLLOW
    ) -> None:
        """Each application has one attempt, that many seconds after each move."""
        failures: collections.Counter[str] = collections.Counter()
        with contextlib.ExitStack() as stack:
            applications = applications_of(self.group, stack.enter_context(kube_proxy.service_of(self.group, delay)))
            for application in applications:
                stack.enter_context(application.running())
            for _ in range(times):
                self.group.await_rest()
                wait_for("all clients work", lambda: not any(map(Application.failure, applications)), PATIENCE, 1)
                move()
                time.sleep(seconds)  # the time that clients may need
                failures.update(filter(None, map(Application.failure, applications)))
        print(f"{self.id()}: {failures.total()} of {times} x {len(applications)} attempts failed", flush=True)
        self.assertFalse(failures)


class WithPrimary:
    """For the recipes whose replicas refuse writes."""

    def test_switchovers(self) -> None:
        self.check(self.switch_over, SWITCHOVERS)

    def test_a_slow_kube_proxy(self) -> None:
        self.check(self.switch_over, delay=LONG_DELAY, seconds=SECONDS_OF_CLOSING + SECONDS_TO_FOLLOW)

    def test_a_failover_while_the_operator_is_down(self) -> None:
        def fail_over() -> None:
            former, successor, _ = (pod["metadata"]["name"] for pod in self.group.members())
            group, hook = self.group, self.group.read()["spec"]["agent"]["switchover"]["command"][-1]
            candidate = f"STOWAGE_CANDIDATE_HOST={successor}.{group.name}-0-peers.{group.namespace}.svc"
            group.cluster.kill_operator()
            try:
                group.cluster.shell(
                    f'kubectl exec {former} -n {group.namespace} -c {group.system} -- env {candidate} sh -ec "$HOOK"',
                    HOOK=hook,
                )
                time.sleep(SECONDS_OF_CLOSING)  # the length of the fault
            finally:
                group.cluster.start_operator()
            wait_for("the label moves", lambda: self.leader() != former, PATIENCE)

        self.check(fail_over)


class Valkey(WithPrimary, Recipe):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start(Group(shared_cluster(), "valkey"))

    def test_a_primary_that_is_cut_off_from_its_replicas(self) -> None:
        def cut_off() -> None:
            former = self.group.members()[0]
            partition.enter_context(network.cut_off([former]))
            wait_for("a failover", lambda: self.leader() != former["metadata"]["name"], PATIENCE)
            with contextlib.closing(self.group.client(former["status"]["podIP"], TIMEOUT)) as connection:
                wait_for("it refuses writes", lambda: b"good_slaves:0" in connection.call("INFO"), PATIENCE, 0.5)

        with contextlib.ExitStack() as partition:
            self.check(cut_off)

    def test_a_writer_on_a_replica_disconnects_no_reader(self) -> None:
        self.group.await_rest()
        time.sleep(SECONDS_OF_CLOSING)  # since the switchover of an earlier test
        address = self.group.members()[1]["status"]["podIP"]
        reader, writer = (self.enterContext(stock.Valkey(address, TIMEOUT, self.group.password).line) for _ in range(2))
        readers, writers = set(), set()

        def has_reconnected_often() -> bool:
            readers.add(reader.client_id())
            reader.pipeline().get("counter").execute()
            with contextlib.suppress(valkey.ConnectionError), self.assertRaises(valkey.ReadOnlyError):
                writers.add(writer.client_id())
                writer.incr("counter")
            return len(writers) > 3

        wait_for("the writer is disconnected three times", has_reconnected_often, 60, 0.3)
        self.assertEqual(len(readers), 1)


class Postgresql(WithPrimary, Recipe):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start(Group(shared_cluster(), "postgresql"))


class Etcd(Recipe):
    def test_switchovers(self) -> None:
        self.start(Group(shared_cluster(), "etcd"))
        self.check(self.switch_over, SWITCHOVERS)


class Zookeeper(Recipe):
    def test_restarts_of_the_leader(self) -> None:
        """ZooKeeper has no switchover."""

        def restart() -> None:
            leader = self.group.members()[0]["metadata"]
            self.group.cluster.kubectl("delete", "pod", leader["name"], "--namespace", leader["namespace"])
            self.group.await_rest(without=frozenset([leader["uid"]]))

        self.start(Group(shared_cluster(), "zookeeper"))
        self.check(restart, SWITCHOVERS)


class ValkeyCluster(Recipe):
    def test_switchovers(self) -> None:
        shards = itertools.cycle(range(3))
        self.start(ShardedGroup(shared_cluster()))
        self.check(lambda: self.switch_over(f"--shard {next(shards)}"), SWITCHOVERS)


if __name__ == "__main__":
    unittest.main()
