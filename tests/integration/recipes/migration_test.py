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

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools", ".")]
import manifests
from api_server import run, wait_for
from cluster import IMAGE, ROOT
from harness.paste import Shell
from workloads import PATIENCE, ROLE, Group, open_cluster

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
PAGE = ROOT / "docs/guides/migration.md"
NAMESPACE = "stowage-migration"
INSTALL = f"helm upgrade --install shop examples/statefulset-chart -n {NAMESPACE}"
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
        self.home = self.cluster.folder / "home"
        self.home.mkdir()
        self.shell = self.enterContext(Shell({**self.cluster.environment(), "HOME": str(self.home)}, ROOT))

    def follow(self, *headings: str) -> None:
        for heading in headings:
            section = PAGE.read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
            for block in re.findall(r"^```sh\n(.*?)^```", section, re.DOTALL | re.MULTILINE):
                self.shell.run(re.sub(r"--timeout=\d+s", f"--timeout={PATIENCE}s", block), limit=2 * PATIENCE)

    def kept_objects(self) -> str:
        fields = "jsonpath={.items[*].metadata.uid} {.items[*].data}"
        return self.cluster.kubectl("get", "-n", NAMESPACE, "service/shop-nodes", "secret/shop", "-o", fields)

    def test_a_release_keeps_its_claims_and_gets_hooks(self) -> None:
        group = Group(self.cluster, "shop", namespace=NAMESPACE)
        self.follow("The StatefulSet of this example")
        kept = self.kept_objects()
        for pod, role in ROLES.items():
            (self.cluster.volume(NAMESPACE, f"data-{pod}")[1] / "role").write_text(role)
        self.follow("Prepare the group", "Leave the Helm release", "Change the owner")

        # A second paste must not overwrite the only copy of the release's objects.
        with self.assertRaisesRegex(AssertionError, "File exists"):
            self.follow("Leave the Helm release")
        self.assertIn("kind: Secret", (self.home / NAMESPACE / "shop-release/objects.yaml").read_text())
        # If Helm began this installation, it would time out, and then delete the Service and the Secret.
        with self.assertRaisesRegex(AssertionError, "invalid ownership metadata"):
            self.shell.run(f"{INSTALL} --atomic --timeout=1s")
        self.assertEqual(self.kept_objects(), kept)

        before = frozenset(group.uids())
        group.kubectl("patch", "--type=merge", "-p", json.dumps({"spec": {"agent": HOOKS_WITHOUT_JOIN}}))
        group.await_rest(without=before)
        self.assertEqual({pod["metadata"]["name"]: pod["metadata"]["labels"][ROLE] for pod in group.pods()}, ROLES)

        before = group.uids()
        self.shell.run(f"{INSTALL} --take-ownership")
        wait_for("the conflict is reported", lambda: "StatefulSetConflict" in str(group.conditions()), PATIENCE, 1)
        self.shell.run(f"mv ~/{NAMESPACE}/shop-release{{,.old}}")
        self.follow("Leave the Helm release")
        self.cluster.kubectl("delete", "-n", NAMESPACE, "statefulset/shop", "pdb/shop", "--cascade=orphan")
        wait_for("the conflict ends", lambda: group.conditions()["Degraded"]["status"] == "False", PATIENCE, 1)
        self.assertEqual(group.uids(), before)

        self.follow("Go back to a StatefulSet")
        self.assertEqual(self.kept_objects(), kept)
        roles = {pod: (self.cluster.volume(NAMESPACE, f"data-{pod}")[1] / "role").read_text() for pod in ROLES}
        self.assertEqual(roles, ROLES)


if __name__ == "__main__":
    unittest.main()
