#!/usr/bin/env python3
"""Restarts a group while one follower is cut off from its peers, and checks the order of the operator's steps.

tests/integration/recipes/cut_off_test.py BUILD

STOWAGE_RECIPES names the systems (default: etcd). recipes_test.py lists the other variables.
"""

import contextlib
import os
import pathlib
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import network
from api_server import wait_for
from cluster import Object
from workloads import PATIENCE, PERIOD, ROLE, Group, create_all, open_cluster, side_by_side

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
SYSTEMS = (os.environ.get("STOWAGE_RECIPES") or "etcd").split()


def tolerate_pauses(objects: list[Object]) -> None:
    """On a busy machine, etcd would otherwise hold elections that the operator has not caused."""
    for one in objects:
        if "etcd.yaml" in one.get("data", {}):
            one["data"]["etcd.yaml"] += "election-timeout: 5000\n"


class CutOff(unittest.TestCase):
    def test_a_restart_waits_for_the_follower_and_then_moves_the_leader_once(self) -> None:
        cluster = open_cluster(self.enterContext(contextlib.ExitStack()), BUILD, systems=SYSTEMS)
        self.stopped: list[str] = []
        self.stopped_leaders: list[str] = []
        see = cluster.see

        def note_stop(change: str, pod: Object) -> None:
            meta = pod["metadata"]
            if ("deletionTimestamp" in meta or change == "DELETED") and meta["uid"] not in self.stopped:
                self.stopped.append(meta["uid"])
                if meta["labels"].get(ROLE) in ("leader", "primary"):
                    self.stopped_leaders.append(meta["uid"])
            see(change, pod)

        cluster.see = note_stop
        groups = [Group(cluster, system, change=tolerate_pauses) for system in SYSTEMS]
        create_all(groups)
        side_by_side(groups, self.check)

    def check(self, group: Group) -> None:
        # With healthy members, the follower with the lower ordinal would be restarted second.
        leader, cut, healthy = (pod["metadata"] for pod in group.members())
        before, group.writer.period = frozenset(group.uids()), PERIOD
        leaders = group.cluster.leaders[group.namespace, group.name]
        leaders_before = len(leaders)

        def waits_for_follower() -> bool:
            now = group.read()
            reason = now["status"]["shards"][0].get("reason", "")
            return now["status"]["observedGeneration"] == now["metadata"]["generation"] and cut["name"] in reason

        with group.writer.writing(), group.leader_selectors() as selectors:
            with network.cut_off(group.members()[1:2]):
                group.request_restart()
                wait_for("the operator waits for the follower", waits_for_follower, PATIENCE)
                group.writer.longest_pause()  # This waits for another write.
                self.assertEqual({leader["uid"], healthy["uid"]} & set(self.stopped), set())
            group.await_rest(without=before)
            wait_for("the Service selects by role", lambda: selectors[-1] == selectors[0], PATIENCE)
        self.assertEqual([uid for uid in self.stopped if uid in before][-1], leader["uid"])
        if group.system != "zookeeper":  # It has no switchover.
            self.assertNotIn(leader["uid"], self.stopped_leaders)
        self.assertEqual(len(leaders) - leaders_before, 1)
        self.assertEqual(group.writer.lost(), [])


if __name__ == "__main__":
    unittest.main()
