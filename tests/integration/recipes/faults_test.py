#!/usr/bin/env python3
"""The examples with their real programs in unplanned faults, by the method of Jepsen: clients write, a seeded schedule brings one fault
after another, and everything is read back. No acknowledged write may be lost, the leader's Service never selects two pods, and the
group becomes Ready, at most after the step that a condition names. If clients cannot write for two minutes, the condition Available must be
False. All systems run at the same time.

tests/integration/recipes/faults_test.py BUILD [Faults | Partitions | ValkeyAlone | ZookeeperAlone | FormerValkey | BesideStatefulSets]

  STOWAGE_RECIPES           systems, of etcd valkey postgresql zookeeper (default: the first three)
  STOWAGE_FAULTS            the number of faults, or a schedule as a failed run prints it (default: SHORT below)
  STOWAGE_RECIPES_SEED      of the schedule (default 1)
  STOWAGE_RECIPES_PATIENCE  the seconds that each step may take (default 600)
  STOWAGE_RECIPES_KEEP      a new folder that keeps all logs and volumes

docs/background/benchmarks-databases.md says what the simulated nodes cannot show.
"""

import contextlib
import os
import pathlib
import sys
import time
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
import network
import schedule
from api_server import wait_for
from cluster import Object
from nemesis import Nemesis, Outage
from workloads import (
    PATIENCE,
    SYSTEMS,
    Group,
    StatefulSet,
    Workload,
    clients_of,
    create_all,
    open_cluster,
    side_by_side,
)
from writer import Writer

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
POWER_LOSS = "power-loss/bfl/15/none/0"
SHORT = f"{POWER_LOSS} freeze/leader/6/none/0 agents-unreachable/leader/30/none/0 volume-lost/leader/0/rollout/2"
FAULTS = os.environ.get("STOWAGE_FAULTS") or SHORT
SEED = int(os.environ.get("STOWAGE_RECIPES_SEED") or 1)


def suffer(nemesis: Nemesis, writers: list[Writer]) -> None:
    began = time.monotonic()
    nemesis.strike()
    seconds, pause = time.monotonic() - began, writers[0].longest_pause()
    writers += nemesis.writers
    acknowledged = {number for writer in writers for number in list(writer.acknowledged)}
    lacking = {address: acknowledged - found for address, found in writers[0].read_each().items()}
    lost = sorted(set().union(*lacking.values()))
    print(
        f"{time.strftime('%T')} {nemesis.namespace}, {nemesis.fault}: whole after {seconds:.0f} s, longest pause {pause.seconds:.1f} s, "
        f"{len(lost)} of {len(acknowledged)} writes lost, by hand: {nemesis.steps}, reported: {nemesis.reported or 'no outage'}",
        flush=True,
    )
    if lost:
        counts = {address: len(numbers) for address, numbers in lacking.items()}
        raise AssertionError(f"{len(lost)} acknowledged writes are lost: {lost[:20]}. The members lack: {counts}")
    if violations := [text for text in nemesis.cluster.violations if text.startswith(nemesis.namespace)]:
        raise AssertionError(violations[0])


class Trial(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = open_cluster(self.enterContext(contextlib.ExitStack()), BUILD, loses_nodes=True)

    def play(self, workloads: list[Workload], faults: list[schedule.Fault]) -> None:
        outages = [Outage(self.cluster, fault.kind, len(workloads)) for fault in faults]

        def one(workload: Workload) -> None:
            done = 0
            try:
                with clients_of(workload) as writers:
                    for done, fault in enumerate(faults, 1):
                        suffer(Nemesis(workload, fault, outages[done - 1]), writers)
            except Exception as error:
                again = " ".join(str(fault) for fault in faults[:done])
                text = f"{error}\nTo run it again: STOWAGE_RECIPES={workload.system} STOWAGE_FAULTS='{again}'"
                print(f"{workload.namespace} has failed: {text}", flush=True)
                raise AssertionError(text) from error
            finally:
                for outage in outages:
                    outage.leave(workload)
                for node in self.cluster.nodes(workload.pool):  # the others need the CPU
                    self.cluster.tell_nodes("nodes", node, "kill")

        create_all(workloads)
        side_by_side(workloads, one)


class Faults(Trial):
    def test_no_acknowledged_write_is_lost_and_the_groups_recover(self) -> None:
        self.play(
            [Group(self.cluster, system) for system in SYSTEMS],
            schedule.generate(SEED, int(FAULTS)) if FAULTS.isdigit() else schedule.parse(FAULTS),
        )


class Partitions(Trial):
    def test_no_acknowledged_write_is_lost_and_outages_are_reported(self) -> None:
        self.play([Group(self.cluster, system) for system in SYSTEMS], schedule.parse(schedule.PARTITIONS))


class ValkeyAlone(Trial):
    def test_a_primary_with_a_shorter_file_overwrites_no_replica(self) -> None:
        self.play([Group(self.cluster, "valkey")], schedule.parse("aof-cut/leader/3/none/0") * 2)

    def test_the_new_primary_fails_right_after_a_switchover(self) -> None:
        """Sentinel chooses between equal replicas by their random ids, so each fault is repeated."""
        faults = "kill/successor/0/drain/0 " * 2 + "node-lost/successor/0/drain/0 freeze/successor/11/drain/0"
        self.play([Group(self.cluster, "valkey")], schedule.parse(faults) * 2)

    def test_scaling_in_keeps_a_replica(self) -> None:
        group = Group(self.cluster, "valkey")
        create_all([group])
        group.kubectl("scale", "--replicas=1")
        wait_for(
            "the refusal", lambda: "keep at least two members" in str(group.read()["status"]["conditions"]), PATIENCE
        )
        self.assertEqual(len(self.cluster.pods(group.namespace)), 2)


class ZookeeperAlone(Trial):
    def test_the_leader_fails_while_a_member_catches_up(self) -> None:
        """ZooKeeper 3.8 can then elect that member (ZOOKEEPER-4394). It takes a race, so the fault is repeated."""
        faults = "operator-away/leader/15/drain/4 operator-away/leader/15/drain/5 operator-away/leader/15/drain/6"
        self.play([Group(self.cluster, "zookeeper")], schedule.parse(faults) * 6)

    def test_a_leader_whose_log_has_a_gap_sends_all_writes(self) -> None:
        """A member that catches up by a snapshot does not log the writes that it has missed (ZOOKEEPER-2846)."""

        def start_new_logs_often(objects: list[Object]) -> None:
            objects[0]["data"]["zoo.cfg"] += "snapCount=100\n"

        group = Group(self.cluster, "zookeeper", change=start_new_logs_often)
        create_all([group])
        group.scale(5)
        leader = group.members()[0]
        # Among members with the same data, the highest ordinal wins an election.
        *_, late, successor = (pod for pod in group.pods() if pod["metadata"]["name"] != leader["metadata"]["name"])

        def write(pod: Object, numbers: range) -> bool:
            with contextlib.closing(group.client(pod["status"]["podIP"], 10)) as connection:
                connection.prepare()
                for number in numbers:
                    connection.write(number)
            return True

        def follows(pod: Object) -> bool:
            with contextlib.suppress(Exception):
                return write(pod, range(0))
            return False

        write(leader, range(10))
        with network.cut_off([late]):
            with network.cut_off([successor]):
                write(leader, range(10, 1000))  # ZooKeeper keeps the last 500 writes in memory.
                wait_for("the successor gives up its leader", lambda: not follows(successor), PATIENCE)
            wait_for("the successor has caught up", lambda: follows(successor), PATIENCE)
            write(successor, range(1000, 1010))
            self.cluster.kubectl("delete", "pod", leader["metadata"]["name"], "--namespace", group.namespace)
            wait_for(
                "the successor leads",
                lambda: group.members()[0]["metadata"]["uid"] == successor["metadata"]["uid"],
                PATIENCE,
            )
        group.await_rest()
        with contextlib.closing(group.client(late["status"]["podIP"], 60)) as connection:
            self.assertEqual(len(connection.read()), 1010)


class FormerValkey(Trial):
    def test_the_loss_of_a_power_loss_is_found(self) -> None:
        """Sentinel chooses between the restarted replicas by their random ids, so half of the power losses lose nothing."""
        group = Group(self.cluster, "valkey")
        group.recipes = manifests.FORMER
        with self.assertRaisesRegex(AssertionError, "acknowledged writes are lost"):
            self.play([group], schedule.parse(POWER_LOSS) * 20)


class BesideStatefulSets(Trial):
    def test_both_recover_from_a_lost_node_and_a_lost_volume(self) -> None:
        self.play(
            [
                kind(self.cluster, system)
                for system in SYSTEMS
                if system in ("valkey", "postgresql")
                for kind in (Group, StatefulSet)
            ],
            schedule.parse("node-lost/leader/0/none/0 volume-lost/leader/0/none/0") * 2,
        )


if __name__ == "__main__":
    unittest.main(defaultTest="Faults")
