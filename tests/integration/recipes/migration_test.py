#!/usr/bin/env python3
"""Migrates a Helm release with the commands of docs/guides/migration.md, and then adds hooks that real agents answer.

tests/integration/recipes/migration_test.py BUILD
"""

import contextlib
import json
import pathlib
import re
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
from api_server import run, wait_for
from cluster import IMAGE, ROOT
from workloads import PATIENCE, ROLE, Group, open_cluster

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
PAGE = ROOT / "docs/guides/migration.md"
TOOLS = ROOT / "tests/tools/tools.sh"
# The leader is updated last, so the operator knows no leader for most of the rollout.
ROLES = {"shop-0": "leader", "shop-1": "follower", "shop-2": "follower"}
HOOKS_WITHOUT_JOIN = {
    "role": {"command": ["cat", "/data/role"]},
    "switchover": {"command": ["false"]},
    "postRestart": {"command": ["true"]},
    "leave": {"command": ["true"]},
}


class Migration(unittest.TestCase):
    def setUp(self) -> None:
        run(TOOLS, "build", "helm")
        helm = run(TOOLS, "path", "helm")
        self.cluster = open_cluster(self.enterContext(contextlib.ExitStack()), BUILD, systems=[])
        (self.cluster.folder / "bin/helm").symlink_to(helm)
        pause = self.cluster.folder / "pause"
        pause.write_text("#!/bin/sh\ntrap exit TERM\nsleep infinity & wait\n")
        pause.chmod(0o755)
        self.cluster.start_kube_scheduler()
        self.cluster.start_nodes(["shop"], {IMAGE: manifests.agents(BUILD), "registry.k8s.io/pause:3.10": [str(pause)]})

    def follow(self, *headings: str) -> None:
        for heading in headings:
            section = PAGE.read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
            for block in re.findall(r"^```sh\n(.*?)^```", section, re.DOTALL | re.MULTILINE):
                patient = re.sub(r"--timeout=\d+s", f"--timeout={PATIENCE}s", block)
                self.cluster.shell(patient, TMPDIR=str(self.cluster.folder))

    def test_a_release_keeps_its_claims_and_gets_hooks(self) -> None:
        group = Group(self.cluster, "shop", namespace="default")
        self.follow("The StatefulSet of this example")
        for pod, role in ROLES.items():
            (self.cluster.volume("default", f"data-{pod}")[1] / "role").write_text(role)
        self.follow("Prepare the group", "Leave the Helm release", "Change the owner")
        with self.assertRaisesRegex(AssertionError, "no deployed releases"):
            self.cluster.shell("helm upgrade shop examples/statefulset-chart")

        before = frozenset(group.uids())
        group.kubectl("patch", "--type=merge", "-p", json.dumps({"spec": {"agent": HOOKS_WITHOUT_JOIN}}))
        group.await_rest(without=before)
        self.assertEqual({pod["metadata"]["name"]: pod["metadata"]["labels"][ROLE] for pod in group.pods()}, ROLES)

        before = group.uids()
        self.cluster.shell("helm upgrade --install shop examples/statefulset-chart")
        wait_for("the conflict is reported", lambda: "StatefulSetConflict" in str(group.conditions()), PATIENCE, 1)
        self.follow("Leave the Helm release")
        self.cluster.kubectl("delete", "statefulset/shop", "poddisruptionbudget/shop", "--cascade=orphan")
        wait_for("the conflict ends", lambda: group.conditions()["Degraded"]["status"] == "False", PATIENCE, 1)
        self.assertEqual(group.uids(), before)
        self.follow("Go back to a StatefulSet")


if __name__ == "__main__":
    unittest.main()
