#!/usr/bin/env python3
"""Undoing the guide's `kubectl apply` for the programs deletes no group, and no GitOps tool prunes the CRD."""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))
from harness import ControlPlane

GUIDE = (ROOT / "docs/start/install.md").read_text()
CRD = "CustomResourceDefinition"
KEPT = {
    "helm.sh/resource-policy": "keep",
    "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
    "kustomize.toolkit.fluxcd.io/prune": "disabled",
}


class Manifests(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.checkout = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.out = cls.checkout / "build/package"
        subprocess.run([ROOT / "scripts/package/manifests.sh", cls.out], check=True)
        loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
        cls.files = {
            file.name: [item for item in yaml.load_all(file.read_text(), loader) if item]
            for file in cls.out.glob("*.yaml")
        }

    def test_the_guide_applies_the_crd_from_a_file_of_its_own(self) -> None:
        applied = re.findall(r"-f build/package/(\S+)", GUIDE)
        kinds = [{item["kind"] for item in self.files[name]} for name in applied]
        self.assertEqual([found for found in kinds if CRD in found], [{CRD}])
        self.assertIn("Deployment", set().union(*kinds))

    def test_the_guide_uninstalls_everything_but_the_namespace_and_the_crd(self) -> None:
        [uninstall] = re.findall(r"^kubectl delete .* -f .*", GUIDE, re.MULTILINE)
        with ControlPlane() as cluster:
            path = f"{cluster.kubectl_path.parent}:{os.environ['PATH']}"
            environment = {"KUBECONFIG": cluster.kubeconfig, "PATH": path}
            for name in ("stowage.yaml", "stowage-operator.yaml", "stowage-scheduler.yaml"):
                with self.subTest(name):
                    cluster.k("apply", "-f", self.out / name)
                    subprocess.run(
                        uninstall.split(), cwd=self.checkout, env=environment, check=True, stdout=subprocess.DEVNULL
                    )
                    left = yaml.safe_load(cluster.k("get", "--ignore-not-found", "-f", self.out / name, "-o", "yaml"))
                    kept = [item for item in left.get("items", [left]) if "deletionTimestamp" not in item["metadata"]]
                    expected = [item["kind"] for item in self.files[name] if item["kind"] in ("Namespace", CRD)]
                    self.assertEqual([item["kind"] for item in kept], expected)

    def test_the_separate_files_have_the_objects_of_the_combined_ones(self) -> None:
        for name in ("stowage", "stowage-operator"):
            separate = self.files["stowage-crd.yaml"] + self.files[f"{name}-without-crd.yaml"]
            self.assertCountEqual(separate, self.files[f"{name}.yaml"])

    def test_the_crd_stays_in_the_released_files_and_is_not_pruned(self) -> None:
        for name in ("stowage.yaml", "stowage-operator.yaml", "stowage-crd.yaml"):
            annotations = [item["metadata"]["annotations"] for item in self.files[name] if item["kind"] == CRD]
            self.assertEqual(annotations, [KEPT], name)


if __name__ == "__main__":
    unittest.main()
