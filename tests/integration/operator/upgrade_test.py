#!/usr/bin/env python3
"""Changes the operator and its CRD between a release and BUILD, in the middle of updates.

No member may restart because of that, every update must end, and the revisions must keep their names.

tests/integration/operator/upgrade_test.py BUILD

  STOWAGE_RELEASED  a checkout of the last release, built into build/dev (default: tests/tools/released.sh provides it)
"""

import json
import os
import pathlib
import subprocess
import sys
import unittest

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[2]))
from harness.api import MERGE
from harness.commands import run, wait_for
from harness.control_plane import ROOT, ControlPlane

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
CRD = "lib/statefulgroup/crd/statefulgroups.stowage.dev.yaml"
TOOLS = ROOT / "tests/tools/tools.sh"
GROUPS = "/apis/stowage.dev/v1alpha1/namespaces/default/statefulgroups"
PODS = "/api/v1/namespaces/default/pods"
STAYS_UNREADY = "example.test/restart"
PATIENCE = 180
VERSION_0_5 = "7f26a354adba3538d580b7f5276d955182052eb6"

# Only "tuned" gets a stored policy, because the API server applies no defaults below an absent field.
SPECS = {
    "plain": {},
    "five": {"replicas": 5},
    "sharded": {"shards": 2, "replicas": 2, "consensus": {"type": "PrimaryReplica"}},
    "tuned": {"updateStrategy": {"rollingUpdate": {"progressDeadlineSeconds": 900}}},
}


def template(version: int) -> dict:
    container = {"name": "main", "image": f"example.test/db:{version}"}
    return {"spec": {"nodeName": "node", "terminationGracePeriodSeconds": 0, "containers": [container]}}


class Upgrade(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(ControlPlane())
        self.api = self.cluster.api
        self.cluster.start_controllers("disruption", "serviceaccount")
        run(TOOLS, "kubelets-start", self.cluster.folder, self.cluster.kubeconfig, os.getpid())
        self.addCleanup(run, TOOLS, "kubelets-stop", self.cluster.folder)
        self.api.must("POST", "/api/v1/nodes", {"metadata": {"name": "node"}})
        self.identity = self.cluster.control("operator-identity")
        self.operator = None
        self.addCleanup(self.stop_operator)

    def stop_operator(self) -> None:
        if self.operator:
            self.operator.terminate()
            self.operator.wait(30)

    def run_operator(self, build: pathlib.Path) -> None:
        self.stop_operator()
        words = [build / "cmd/operator/stowage-operator", "--kubeconfig", self.identity, "--leader-elect=false"]
        with open(self.cluster.folder / "operator.log", "a") as log:
            self.operator = subprocess.Popen([*words, "--bind-address=127.0.0.1", "--secure-port=0"], stderr=log)

    def apply_crd(self, checkout: pathlib.Path, default: str) -> None:
        self.cluster.kubectl("apply", "--server-side", "-f", checkout / CRD)
        wait_for("the CRD is served", lambda: "statefulgroups" in self.cluster.kubectl("api-resources"))

        def is_served() -> bool:
            status, group = self.api("POST", f"{GROUPS}?dryRun=All", self.manifest("probe", SPECS["tuned"]))
            return status < 300 and group["spec"]["updateStrategy"]["rollingUpdate"]["podUpdatePolicy"] == default

        wait_for(f"the CRD's default is {default}", is_served)

    @staticmethod
    def manifest(name: str, spec: dict) -> dict:
        kind = {"apiVersion": "stowage.dev/v1alpha1", "kind": "StatefulGroup"}
        return kind | {"metadata": {"name": name}, "spec": spec | {"template": template(1)}}

    def pods(self, group: str = "") -> dict[str, dict]:
        query = f"?labelSelector=stowage.dev/group={group}" if group else ""
        return {pod["metadata"]["name"]: pod for pod in self.api.must("GET", PODS + query)["items"]}

    def runs(self, group: str = "") -> dict[str, tuple[str, int]]:
        return {
            name: (pod["metadata"]["uid"], pod["status"]["containerStatuses"][0]["restartCount"])
            for name, pod in self.pods(group).items()
        }

    def revisions(self) -> set[str]:
        return set(self.cluster.kubectl("get", "controllerrevisions", "-o", "name").split())

    def change(self, spec: dict) -> None:
        for name in SPECS:
            self.api.must("PATCH", f"{GROUPS}/{name}", {"spec": spec}, MERGE)

    def await_groups(self, ready: str = "True") -> None:
        def is_reached(group: dict) -> bool:
            status = group.get("status", {})
            return status.get("observedGeneration") == group["metadata"]["generation"] and any(
                (one["type"], one["status"]) == ("Ready", ready) for one in status["conditions"]
            )

        wait_for(
            f"Ready is {ready}", lambda: all(map(is_reached, self.api.must("GET", GROUPS)["items"])), PATIENCE, 0.2
        )

    def hold_restarts(self, hold: bool) -> None:
        annotations = {STAYS_UNREADY: "" if hold else None}
        for name in self.pods():
            self.api.must("PATCH", f"{PODS}/{name}", {"metadata": {"annotations": annotations}}, MERGE)

    def await_update(self, what: str, has_begun) -> None:
        wait_for(what, lambda: all(any(map(has_begun, self.pods(name).values())) for name in SPECS), PATIENCE, 0.2)

    def budget_of_five(self) -> int:
        return int(self.cluster.kubectl("get", "pdb", "five-0", "-o", "jsonpath={.spec.minAvailable}"))

    def test_the_last_release(self) -> None:
        release = pathlib.Path(os.environ.get("STOWAGE_RELEASED") or run(ROOT / "tests/tools/released.sh", "operator"))
        self.apply_crd(release, "Recreate")
        self.run_operator(release / "build/dev")
        for name, spec in SPECS.items():
            self.api.must("POST", GROUPS, self.manifest(name, spec))
        self.await_groups()

        # The upgrade, and then the rollback, comes while the first new pod of each group cannot start.
        for version, checkout, build in ((2, ROOT, BUILD), (3, release, release / "build/dev")):
            self.cluster.kubectl("annotate", "node", "node", "example.test/no-pull=")
            self.change({"template": template(version)})
            self.await_update("a pending pod", lambda pod: pod["status"]["phase"] == "Pending")
            pending = {
                name: (pod["metadata"]["uid"], 0)
                for name, pod in self.pods().items()
                if pod["status"]["phase"] == "Pending"
            }
            revisions = self.revisions()
            self.run_operator(build)
            self.apply_crd(checkout, "Recreate")
            self.change({"revisionHistoryLimit": 10 + version})
            self.await_groups("False")
            self.cluster.kubectl("annotate", "node", "node", "example.test/no-pull-")
            self.await_groups()
            self.assertEqual({name: self.runs()[name] for name in pending}, pending)
            self.assertEqual(self.revisions(), revisions)

        # Groups at rest notice neither change.
        runs = self.runs()
        for limit, build in ((7, BUILD), (6, release / "build/dev")):
            self.run_operator(build)
            self.change({"revisionHistoryLimit": limit})
            self.await_groups()
            self.assertEqual((self.runs(), self.revisions()), (runs, revisions))

    def test_version_0_5_which_updates_in_place_by_default(self) -> None:
        release = pathlib.Path(run(ROOT / "tests/tools/released.sh", "operator", VERSION_0_5))
        released = release / "build/dev"
        self.apply_crd(release, "InPlaceIfPossible")
        self.run_operator(released)
        for name, spec in SPECS.items():
            self.api.must("POST", GROUPS, self.manifest(name, spec))
        self.await_groups()
        first = self.runs()

        # The upgrade comes while the first member of each group restarts in place.
        self.hold_restarts(True)
        self.change({"template": template(2)})
        self.await_update("a restart in place", lambda pod: pod["status"]["containerStatuses"][0]["restartCount"])
        revisions = self.revisions()
        self.run_operator(BUILD)
        self.change({"revisionHistoryLimit": 9})
        self.await_groups("False")
        self.apply_crd(ROOT, "Recreate")
        self.hold_restarts(False)
        self.await_groups()
        self.assertEqual(self.runs(), {name: (uid, 1) for name, (uid, _) in first.items()})
        self.assertEqual(self.revisions(), revisions)
        self.assertEqual(self.budget_of_five(), 4)

        # Returning to a revision of the release creates new pods, except with the stored policy.
        self.change({"template": template(1)})
        self.await_groups()
        for name, (uid, restarts) in self.runs().items():
            expected = (True, 2) if name.startswith("tuned") else (False, 0)
            self.assertEqual((uid == first[name][0], restarts), expected, name)
        self.assertEqual(self.revisions(), revisions)
        events = json.loads(self.cluster.kubectl("get", "events", "-o", "json"))["items"]
        self.assertIn(
            "tuned", [one["involvedObject"]["name"] for one in events if one["reason"] == "UnsafeUpdateInPlace"]
        )

        # The rollback comes while the first new pod of each group cannot start.
        before = self.runs()
        self.hold_restarts(True)
        self.cluster.kubectl("annotate", "node", "node", "example.test/no-pull=")
        self.change({"template": template(3)})
        self.await_update("an updated pod", lambda pod: pod["spec"]["containers"][0]["image"].endswith(":3"))
        revisions, uids = self.revisions(), {name: pod["metadata"]["uid"] for name, pod in self.pods().items()}
        self.run_operator(released)
        self.change({"revisionHistoryLimit": 8})
        self.await_groups("False")
        self.apply_crd(release, "InPlaceIfPossible")
        self.cluster.kubectl("annotate", "node", "node", "example.test/no-pull-")
        self.hold_restarts(False)
        self.await_groups()
        once = {name: (uid, before[name][1] + 1 if uid == before[name][0] else 0) for name, uid in uids.items()}
        self.assertEqual(self.runs(), once)
        self.assertEqual(self.revisions(), revisions)
        self.assertEqual(self.budget_of_five(), 3)

        # Groups at rest notice neither change.
        for limit, build in ((7, BUILD), (6, released)):
            self.run_operator(build)
            self.change({"revisionHistoryLimit": limit})
            self.await_groups()
            self.assertEqual((self.runs(), self.revisions()), (once, revisions))


if __name__ == "__main__":
    unittest.main()
