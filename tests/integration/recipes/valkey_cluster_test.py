#!/usr/bin/env python3
"""Runs examples/valkey-cluster under writes, on six nodes in three zones, and compares it with a StatefulSet.

tests/integration/recipes/valkey_cluster_test.py BUILD [BesideStatefulSet | GroupAlone] [-k WORD]...

faults_test.py lists the variables.
"""

import collections
import contextlib
import pathlib
import sys
import time
import unittest
from collections.abc import Callable

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
from api_server import wait_for
from cluster import Object
from valkey_cluster import Client, Control, ShardedGroup, await_healthy, call
from workloads import PATIENCE, Workload, open_cluster, side_by_side
from writer import NUMBERS

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
OUTAGE_SECONDS = 60


def primaries(workload: Workload) -> list[Object]:
    return [pod for pod in workload.pods() if call(pod, "ROLE")[0] == b"master"]


def report(workload: Workload, text: str) -> None:
    print(f"{time.strftime('%T')} {workload.kind}, {text}", flush=True)


def under_writes(workload: Workload, name: str, action: Callable[[], None]) -> tuple[int, int]:
    """Returns the numbers of lost and of failed writes."""
    client = Client(workload)
    with client.writing(NUMBERS):
        action()
        await_healthy(workload)
    lost, failed = len(client.acknowledged - client.read()), len(client.errors)
    causes = collections.Counter(client.errors).most_common(3)
    report(workload, f"{name}: {len(client.acknowledged)} writes acknowledged, {lost} lost, {failed} failed {causes}")
    return lost, failed


def drain_a_primary(workload: Workload) -> None:
    pod = primaries(workload)[0]
    node = pod["spec"]["nodeName"]
    workload.cluster.kubectl("drain", node, "--delete-emptydir-data", f"--timeout={PATIENCE}s")
    workload.await_rest(without=frozenset([pod["metadata"]["uid"]]))
    workload.cluster.kubectl("uncordon", node)


def survives_without(workload: Workload, node: str) -> bool:
    """Returns whether all keys can be written at the end of the node's outage."""
    leaders = sum(pod["spec"]["nodeName"] == node for pod in primaries(workload))
    members = sum(pod["spec"]["nodeName"] == node for pod in workload.pods())
    client = Client(workload)
    with client.writing(NUMBERS):
        workload.cluster.tell_nodes("nodes", node, "kill")
        time.sleep(OUTAGE_SECONDS)  # the length of the fault
        recovered = client.serves()
        workload.cluster.tell_nodes("nodes", node, "restore")
        await_healthy(workload)
    lost = len(client.acknowledged - client.read())
    report(workload, f"{node} off: {members=}, {leaders=}, {recovered=}, {lost} of {len(client.acknowledged)} lost")
    return recovered


class Trial(unittest.TestCase):
    kinds = (ShardedGroup,)

    @classmethod
    def setUpClass(cls) -> None:
        stack = cls.enterClassContext(contextlib.ExitStack())
        cls.cluster = cluster = open_cluster(stack, BUILD, loses_nodes=True, systems=["valkey"])
        cluster.start_kube_scheduler()
        cls.workloads = [kind(cluster) for kind in cls.kinds]
        cls.group = cls.workloads[0]
        pools = [workload.pool for workload in cls.workloads]
        cluster.start_nodes(pools, manifests.images(["valkey"], BUILD, cluster.folder))
        for zone in range(3):
            nodes = [node for pool in pools for node in cluster.nodes(pool)[zone::3]]
            cluster.kubectl("label", "node", *nodes, f"topology.kubernetes.io/zone=zone-{zone}")
        side_by_side(cls.workloads, lambda workload: workload.create())


class BesideStatefulSet(Trial):
    """The tests run in the order of their numbers."""

    kinds = (ShardedGroup, Control)

    def both(self, measure: Callable[[Workload], object]) -> list:
        results = {}
        side_by_side(self.workloads, lambda workload: results.update({workload: measure(workload)}))
        return [results[workload] for workload in self.workloads]

    def compare_writes(self, name: str, action: Callable[[Workload], None]) -> None:
        (lost, failed), (_, failed_in_control) = self.both(lambda one: under_writes(one, name, lambda: action(one)))
        self.assertEqual(lost, 0)
        self.assertLessEqual(failed, failed_in_control)

    def compare_outages(self) -> int:
        """Returns the number of node outages that the group survives."""
        group, control = self.both(lambda one: [survives_without(one, node) for node in one.cluster.nodes(one.pool)])
        self.assertGreaterEqual(sum(group), max(sum(control), 1))
        return sum(group)

    def test_1_outages_of_a_new_cluster(self) -> None:
        self.assertEqual(self.compare_outages(), 6)

    def test_2_update(self) -> None:
        self.compare_writes("a rolling update", Workload.restart)

    def test_3_drain(self) -> None:
        self.compare_writes("a drain", drain_a_primary)

    def test_4_outages_after_these_changes(self) -> None:
        self.compare_outages()

    def test_5_resharding(self) -> None:
        self.compare_writes("3 to 4 to 3 shards", lambda workload: workload.add_and_remove_a_shard())


class GroupAlone(Trial):
    def assert_no_loss(self, name: str, action: Callable[[], None]) -> None:
        self.assertEqual(under_writes(self.group, name, action)[0], 0)

    def test_a_removed_shard_returns_together_with_a_new_one(self) -> None:
        for shards in (4, 3, 5, 3):
            self.assert_no_loss(f"to {shards} shards", lambda shards=shards: self.group.set_shards(shards))

    def test_a_new_shard_is_not_reported_as_an_outage(self) -> None:
        def outages() -> set[str]:
            events = self.cluster.get(f"/api/v1/namespaces/{self.group.namespace}/events")["items"]
            return {one["metadata"]["name"] for one in events if one["reason"] in ("QuorumLost", "LeaderLost")}

        before = outages()
        self.group.set_shards(4)
        self.assertEqual(outages(), before)
        self.group.set_shards(3)

    def test_a_new_shard_gets_the_functions(self) -> None:
        library = "#!lua name=library\nserver.register_function('one', function() return 1 end)"
        for pod in primaries(self.group):
            call(pod, "FUNCTION", "LOAD", library)
        self.assert_no_loss("to 4 shards", lambda: self.group.set_shards(4))
        self.assertEqual([call(pod, "FCALL", "one", 0) for pod in primaries(self.group)], [1] * 4)
        self.assert_no_loss("to 3 shards", lambda: self.group.set_shards(3))

    def test_a_third_member_joins_and_leaves(self) -> None:
        def scale() -> None:
            for members in (3, 2):
                self.group.replicas = 3 * members
                self.group.kubectl("scale", f"--replicas={members}")
                self.group.await_rest()

        self.assert_no_loss("2 to 3 to 2 members", scale)

    def test_all_members_return_with_new_addresses(self) -> None:
        def hibernate() -> None:
            self.group.kubectl("patch", "--type=merge", "-p", '{"spec": {"runPolicy": "Hibernated"}}')
            wait_for("the pods are gone", lambda: not self.group.pods(), PATIENCE)
            self.group.kubectl("patch", "--type=merge", "-p", '{"spec": {"runPolicy": "Running"}}')
            self.group.await_rest()

        self.assert_no_loss("a hibernation", hibernate)

    def test_an_empty_volume_replaces_that_of_a_primary(self) -> None:
        def replace() -> None:
            pod = primaries(self.group)[0]["metadata"]
            self.cluster.kubectl("delete", "pvc", f"data-{pod['name']}", "-n", pod["namespace"], "--wait=false")
            self.cluster.kubectl("delete", "pod", pod["name"], "-n", pod["namespace"])
            self.group.await_rest(without=frozenset([pod["uid"]]))

        self.assert_no_loss("an empty volume", replace)

    def kill_shard_and_restore_replica(self, seconds_between: int) -> tuple[Object, str]:
        """Turns off the node of a replica, and then that of its primary. Returns the replica and the latter node."""
        leaders = {pod["spec"]["nodeName"]: pod for pod in primaries(self.group)}
        replica = next(pod for pod in self.group.pods() if pod["spec"]["nodeName"] not in leaders)
        shard = replica["metadata"]["labels"]["stowage.dev/shard"]
        node = next(node for node, pod in leaders.items() if pod["metadata"]["labels"]["stowage.dev/shard"] == shard)
        synced = self.cluster.volume(self.group.namespace, f"data-{replica['metadata']['name']}")[1] / "synced"
        wait_for("the replica has synced", lambda: synced.exists() and time.time() - synced.stat().st_mtime < 6)
        self.cluster.tell_nodes("nodes", replica["spec"]["nodeName"], "kill")
        time.sleep(seconds_between)  # the length of the fault
        self.cluster.tell_nodes("nodes", node, "kill")
        self.cluster.tell_nodes("nodes", replica["spec"]["nodeName"], "restore")
        return replica, node

    def test_a_restarted_replica_takes_over_from_a_lost_primary(self) -> None:
        before = Client(self.group)
        with before.writing(NUMBERS):
            pass
        _, node = self.kill_shard_and_restore_replica(0)
        with Client(self.group).writing(NUMBERS):
            self.assertEqual(before.acknowledged - before.read(), set())
        self.cluster.tell_nodes("nodes", node, "restore")
        await_healthy(self.group)

    def test_a_stale_replica_waits_for_its_primary(self) -> None:
        def fail() -> None:
            replica, node = self.kill_shard_and_restore_replica(20)
            time.sleep(OUTAGE_SECONDS)  # the length of the fault
            name = replica["metadata"]["name"]
            restarted = next(pod for pod in self.group.pods() if pod["metadata"]["name"] == name)
            role = call(restarted, "ROLE")[0]
            self.cluster.tell_nodes("nodes", node, "restore")
            self.assertEqual(role, b"slave")

        self.assert_no_loss("a stale replica", fail)

    def test_two_shards_are_refused(self) -> None:
        before = self.group.uids()
        self.group.request_shards(2)
        wait_for("the refusal", lambda: "at least three shards" in str(self.group.conditions()), PATIENCE, 1)
        self.group.set_shards(3)
        self.assertEqual(self.group.uids(), before)


if __name__ == "__main__":
    unittest.main()
