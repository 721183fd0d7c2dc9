#!/usr/bin/env python3
"""Removes a shard of the etcd recipe, which has `leave` but no `removeShard`, and adds it again.

tests/integration/recipes/removed_shard_test.py BUILD
"""

import contextlib
import json
import pathlib
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
from api_server import wait_for
from workloads import PATIENCE, PERIOD, Group, create_all, open_cluster

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()


class RemovedShard(unittest.TestCase):
    def test_it_returns_with_its_members_and_its_data(self) -> None:
        cluster = open_cluster(self.enterContext(contextlib.ExitStack()), BUILD, systems=["etcd"])
        group = Group(
            cluster, "etcd", change=lambda objects: objects[-1]["spec"].update(shards=2, shardScaleInPolicy="Allow")
        )
        group.labels["stowage.dev/shard"] = "1"
        create_all([group])
        group.writer.period = PERIOD
        with group.writer.writing():
            wait_for("some writes", lambda: len(group.writer.acknowledged) >= 20, PATIENCE)
        group.kubectl("patch", "--type=merge", "-p", json.dumps({"spec": {"shards": 1}}))
        wait_for("the shard is gone", lambda: not group.pods(), PATIENCE)
        group.kubectl("patch", "--type=merge", "-p", json.dumps({"spec": {"shards": 2}}))
        group.await_rest()
        self.assertEqual(group.writer.lost(), [])
        self.assertNotIn("MemberLeft", (cluster.folder / "operator.log").read_text())


if __name__ == "__main__":
    unittest.main()
