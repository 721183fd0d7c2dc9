#!/usr/bin/env python3
"""Groups of the last release apply the current files while their clients write, and then take the upgrade steps of their pages.

tests/integration/recipes/upgrade_steps_test.py BUILD [-k WORD]...
"""

import contextlib
import itertools
import pathlib
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import guide
import manifests
import network
import pages
import valkey_cluster
from api_server import ROOT, run, wait_for
from clients import pg8000
from cluster import Object
from strangers import ways_in
from workloads import PATIENCE, PERIOD, Group, open_cluster

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
SYSTEMS = ["etcd", "postgresql", "valkey", "zookeeper"]


def forget_stranger(pod: Object) -> None:
    """The stranger may have stopped before the member had finished its side of the handshake."""
    wait_for("the handshake ends", lambda: b"handshake" not in valkey_cluster.call(pod, "CLUSTER", "NODES"), PATIENCE)
    for line in valkey_cluster.call(pod, "CLUSTER", "NODES").decode().splitlines():
        if f" {network.GATEWAY}:" in line:
            valkey_cluster.call(pod, "CLUSTER", "FORGET", line.split()[0])


class UpgradeSteps(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.released = pathlib.Path(run(ROOT / "tests/tools/released.sh", "checkout")) / "examples"
        cls.cluster = open_cluster(cls.enterClassContext(contextlib.ExitStack()), BUILD, systems=SYSTEMS)
        cls.cluster.pool_size = 6
        images = manifests.images(SYSTEMS, BUILD, cls.cluster.folder, [manifests.EXAMPLES, cls.released])
        cls.cluster.start_nodes(["any"], images | guide.IMAGES)
        cls.cluster.start_kube_scheduler()

    def setUp(self) -> None:
        self.reader = self.enterContext(pages.Reader(self.cluster))

    def create(self, group: Group) -> Group:
        group.pool, group.recipes, group.writer.period = "any", self.released, PERIOD
        self.addCleanup(self.cluster.kubectl, "delete", "statefulgroups", "--all", "--namespace", group.namespace)
        group.create()
        return group

    def apply_current_files(self, group: Group) -> None:
        """The group's client stays that of the last release."""
        group.recipes = manifests.EXAMPLES
        objects = group.manifest()
        group.recipes = self.released
        self.cluster.apply(group.namespace, objects)
        group.await_rest()

    def test_etcd(self) -> None:
        former = self.create(Group(self.cluster, "etcd"))
        members = former.uids()
        with former.writer.writing():
            self.apply_current_files(former)
        self.assertEqual(former.uids(), members)
        self.assertEqual(ways_in(former), {"client", "peer"})
        backups = guide.Guide(former)
        backups.follow("Schedule backups", "Take a backup now")
        backups.set(SOURCE="etcd", GROUP="secure")
        backups.follow("Restore under another name")
        self.reader.follow(pages.ETCD_PAGE, "Create another group", NS=former.namespace, GROUP="secure")
        backups.follow("Schedule backups", "Take a backup now")
        group = Group(self.cluster, "etcd", "secure", tls=True)
        self.assertEqual(ways_in(group), set())
        self.assertLessEqual(set(former.writer.acknowledged), group.writer.read())
        self.assertEqual((former.uids(), former.writer.lost()), (members, []))

    def test_zookeeper(self) -> None:
        page, heading = pages.ZOOKEEPER_PAGE, "Add logins to a running ensemble"
        former = self.create(Group(self.cluster, "zookeeper"))
        self.assertIn("earlier recipe", self.reader.stumble(page, heading, NS=former.namespace).output)
        with former.writer.writing():
            self.apply_current_files(former)
            self.assertIn("no password yet", self.reader.stumble(page, heading, number=1).output)
            self.reader.stumble(page, heading, "stowage restart")
            keys = former.secret("zookeeper")
            self.reader.follow(page, heading)
            self.assertEqual(former.secret("zookeeper"), keys)
            former.writer.longest_pause()
        self.assertLessEqual({"client", "follower"}, ways_in(former))
        group = Group(self.cluster, "zookeeper")
        group.password, group.writer.period = keys["client-password"], PERIOD
        with group.writer.writing():
            self.reader.stumble(page, heading, "stowage restart", number=1)
            self.assertEqual(group.secret("zookeeper"), keys)
            self.reader.follow(page, heading, 1)
            group.writer.longest_pause()
        self.assertEqual(ways_in(group), set())
        self.assertLessEqual({*former.writer.acknowledged, *group.writer.acknowledged}, group.writer.read())

    def test_postgresql(self) -> None:
        group = self.create(Group(self.cluster, "postgresql"))
        with group.writer.writing():
            self.apply_current_files(group)
            self.reader.follow(pages.POSTGRESQL_PAGE, "Add the role for clients", NS=group.namespace, GROUP=group.name)
            group.writer.longest_pause()
        self.assertEqual(group.writer.lost(), [])
        address, password = group.members()[0]["status"]["podIP"], group.secret("postgresql-app")["password"]
        with pg8000.native.Connection("app", host=address, password=password, ssl_context=False) as client:
            self.assertEqual(client.run("SELECT current_database(), current_setting('is_superuser')"), [["app", "off"]])

    def test_valkey_cluster(self) -> None:
        page, heading = pages.VALKEY_CLUSTER_PAGE, "Protect the bus of a running cluster"
        group = self.create(valkey_cluster.ShardedGroup(self.cluster))
        client, numbers = valkey_cluster.Client(group), itertools.count()
        with client.writing(numbers):
            self.reader.stumble(page, heading, NS=group.namespace)
            self.apply_current_files(group)
        self.assertEqual(ways_in(group), {"bus"})
        forget_stranger(group.members()[0])
        before = group.uids()
        self.reader.stumble(page, heading, "create secret")
        self.assertEqual(group.uids(), before)
        self.reader.follow(page, heading)
        group.await_rest(without=frozenset(before))
        valkey_cluster.await_healthy(group)
        self.assertEqual(ways_in(group), set())
        with client.writing(numbers):
            group.restart()
        self.assertLessEqual(client.acknowledged, client.read())


if __name__ == "__main__":
    unittest.main()
