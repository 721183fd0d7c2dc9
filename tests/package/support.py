"""What the tests of installation and packages share: paths, and a control plane with a small cluster on it."""

import json
import pathlib
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(ROOT / "tests"))

from harness import ControlPlane, run, wait_for

__all__ = ["PROGRAMS", "ROOT", "VERSION", "Cluster", "run", "temporary_folder", "wait_for"]

VERSION = (ROOT / "VERSION").read_text().strip()
PROGRAMS = ("kubectl-stowage", "stowage-agent", "stowage-etcd-agent", "stowage-operator", "stowage-scheduler")


def temporary_folder() -> pathlib.Path:
    """Outside the checkout; removed after the last test."""
    folder = tempfile.TemporaryDirectory(prefix="stowage-package.")
    unittest.addModuleCleanup(folder.cleanup)
    return pathlib.Path(folder.name)


class Cluster:
    """Three nodes of 4 CPUs; web-0 to web-2 run on one each. Ends after the last test."""

    def __init__(self) -> None:
        plane = unittest.enterModuleContext(ControlPlane("--no-node-taints"))
        self.folder, self.kubeconfig, self.kubectl = plane.folder, plane.kubeconfig, plane.kubectl_path
        self.api = plane.api.must
        room = {"cpu": "4", "memory": "8Gi", "pods": "110"}
        for i in range(3):
            self.api(
                "POST",
                "/api/v1/nodes",
                {
                    "metadata": {"name": f"node-{i}"},
                    "status": {
                        "capacity": room,
                        "allocatable": room,
                        "conditions": [{"type": "Ready", "status": "True"}],
                    },
                },
            )
            self.add_pod(f"web-{i}", nodeName=f"node-{i}")

    def add_pod(self, name: str, **spec: str) -> None:
        container = {
            "name": "main",
            "image": "example.org/a:1",
            "resources": {"requests": {"cpu": "1", "memory": "1Gi"}},
        }
        self.api(
            "POST",
            "/api/v1/namespaces/default/pods",
            {"metadata": {"name": name}, "spec": {"containers": [container], **spec}},
        )

    def node_of(self, pod: str) -> str:
        return self.api("GET", f"/api/v1/namespaces/default/pods/{pod}")["spec"].get("nodeName", "")

    def delete_pod(self, name: str) -> None:
        self.api("DELETE", f"/api/v1/namespaces/default/pods/{name}?gracePeriodSeconds=0")

    def k(self, *words: object) -> str:
        return run(self.kubectl, "--kubeconfig", self.kubeconfig, *words)

    def config(self) -> dict:
        """The administrator's kubeconfig, to be changed."""
        return json.loads(self.k("config", "view", "--raw", "-o", "json"))
