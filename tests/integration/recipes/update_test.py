#!/usr/bin/env python3
"""Groups start with the operator and the agents of the last release. The operator of BUILD must take them over without
a restart. They then take the recipes of examples/ by an ordinary update while clients write. A rollback of the operator
must not restart them either.

tests/integration/recipes/update_test.py BUILD

faults_test.py lists the variables.
"""

import contextlib
import filecmp
import json
import pathlib
import subprocess
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
from cluster import ROOT, Object
from workloads import SYSTEMS, Group, clients_of, open_cluster, side_by_side, start_nodes

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
OPERATOR = "cmd/operator/stowage-operator"
CRD = "lib/statefulgroup/crd/statefulgroups.stowage.dev.yaml"
RELEASED_IMAGE = "stowage:released"


def use_released_image(objects: list[Object]) -> None:
    for container in objects[-1]["spec"]["template"]["spec"].get("initContainers", []):
        if container["image"].startswith("stowage:"):
            container["image"] = RELEASED_IMAGE


def state_of(group: Group) -> dict[str, object]:
    """Returns what a change of the operator must keep: the containers, the revisions, and the pods of each Service."""
    cluster, namespace = group.cluster, group.namespace
    services = cluster.get(f"/api/v1/namespaces/{namespace}/services")["items"]
    revisions = cluster.get(f"/apis/apps/v1/namespaces/{namespace}/controllerrevisions")["items"]
    return {
        "containers": {
            pod["metadata"]["uid"]: [container["restartCount"] for container in pod["status"]["containerStatuses"]]
            for pod in group.pods()
        },
        "revisions": {revision["metadata"]["name"] for revision in revisions},
        "endpoints": {
            service["metadata"]["uid"]: sorted(cluster.endpoints(namespace, service["spec"]["selector"]))
            for service in services
        },
    }


def await_reconcile(group: Group, history_limit: int) -> None:
    """A new generation shows when the running operator has reconciled the group."""
    group.kubectl("patch", "--type=merge", "-p", json.dumps({"spec": {"revisionHistoryLimit": history_limit}}))
    group.await_rest()


class Update(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        provided = subprocess.check_output([ROOT / "tests/tools/released.sh", "operator"], text=True)
        cls.release = pathlib.Path(provided.strip())

    def test_from_the_recipes_of_the_last_release(self) -> None:
        self.start_and_update(self.release / "examples")

    def test_from_older_recipes(self) -> None:
        self.start_and_update(manifests.RELEASED)

    def start_and_update(self, recipes: pathlib.Path) -> None:
        released_build = self.release / "build/dev"
        self.assertFalse(
            filecmp.cmp(BUILD / OPERATOR, released_build / OPERATOR),
            f"{BUILD} has the released operator, so there is no upgrade to test",
        )
        cluster = open_cluster(self.enterContext(contextlib.ExitStack()), BUILD)
        cluster.kill_operator()
        cluster.kubectl("apply", "--server-side", "-f", self.release / CRD)
        cluster.start_operator(RELEASED_IMAGE, build=released_build)
        groups = [Group(cluster, system, change=use_released_image) for system in SYSTEMS]
        for group in groups:
            group.recipes = recipes
        images = manifests.images(SYSTEMS, BUILD, cluster.folder, [recipes])
        start_nodes(groups, images | {RELEASED_IMAGE: manifests.agents(released_build)})
        side_by_side(groups, Group.create)
        states = {group: state_of(group) for group in groups}
        cluster.kill_operator()
        cluster.kubectl("apply", "--server-side", "-f", ROOT / CRD)
        cluster.start_operator()
        side_by_side(groups, lambda group: self.update(group, states[group]))
        states = {group: state_of(group) for group in groups}
        cluster.kill_operator()
        cluster.start_operator(RELEASED_IMAGE, build=released_build)
        side_by_side(groups, lambda group: await_reconcile(group, 20))
        self.assertEqual({group: state_of(group) for group in groups}, states)

    def update(self, released: Group, state: dict[str, object]) -> None:
        with clients_of(released) as writers:
            await_reconcile(released, 9)
            self.assertEqual(state_of(released), state)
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
