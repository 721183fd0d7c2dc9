#!/usr/bin/env python3
"""Groups start with the recipes of released/, and take those of examples/ by an ordinary update while clients write.

tests/integration/recipes/update_test.py BUILD

  STOWAGE_RELEASED_BUILD  a build of the last release. The groups then start with its operator and agents, and the
                          operator of BUILD must take them over without a restart.

faults_test.py lists the other variables.
"""

import contextlib
import os
import pathlib
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
from cluster import Object
from workloads import SYSTEMS, Group, clients_of, open_cluster, side_by_side, start_nodes

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
RELEASED_BUILD = pathlib.Path(os.environ.get("STOWAGE_RELEASED_BUILD") or BUILD).resolve()
RELEASED_IMAGE = "stowage:released"


def use_released_image(objects: list[Object]) -> None:
    for container in objects[-1]["spec"]["template"]["spec"].get("initContainers", []):
        if container["image"].startswith("stowage:"):
            container["image"] = RELEASED_IMAGE


class Update(unittest.TestCase):
    def test_groups_keep_their_data(self) -> None:
        cluster = open_cluster(self.enterContext(contextlib.ExitStack()), BUILD)
        cluster.kill_operator()
        cluster.start_operator(RELEASED_IMAGE, build=RELEASED_BUILD)
        groups = [Group(cluster, system, change=use_released_image) for system in SYSTEMS]
        for group in groups:
            group.recipes = manifests.RELEASED
        start_nodes(groups, {RELEASED_IMAGE: manifests.agents(RELEASED_BUILD)})
        side_by_side(groups, Group.create)
        uids = {group: group.uids() for group in groups}
        cluster.kill_operator()
        cluster.start_operator()
        side_by_side(groups, lambda group: self.update(group, uids[group]))

    def update(self, released: Group, uids: set[str]) -> None:
        with clients_of(released) as writers:
            # A new generation shows when the new operator has reconciled the group.
            released.kubectl("patch", "--type=merge", "-p", '{"spec": {"revisionHistoryLimit": 9}}')
            released.await_rest()
            self.assertEqual(released.uids(), uids, "the new operator has restarted a member")
            group = Group(released.cluster, released.system)
            group.apply()
            pause = writers[0].longest_pause()
            # This restart brings the new agent, and starts from volumes that the new recipe has written to.
            group.restart()
        self.assertEqual([writer.lost() for writer in writers], [[], []])
        count = sum(len(writer.acknowledged) for writer in writers)
        print(f"{group.system}: 0 of {count} writes lost, longest pause in the update {pause.seconds:.1f} s")


if __name__ == "__main__":
    unittest.main()
