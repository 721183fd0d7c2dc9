"""Small clusters, and a test case that runs the plugin on them. The first argument is the build folder."""

import json
import os
import pathlib
import shlex
import subprocess
import sys
import tempfile
import unittest

import objects

PLUGIN = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev", "cmd/kubectl-stowage/kubectl-stowage")
EMPTY_DIR = [{"name": "data", "emptyDir": {}}]
HOST_PATH = [{"name": "files", "hostPath": {"path": "/srv"}}]
SIX = [f"w{i}" for i in range(6)]


def nodes(names=SIX, cores=4, **more):
    return [objects.node(name, cores, 16, **more) for name in names]


def workload(name, homes, cores=0.2, gib=0.25, uses=None, kind="ReplicaSet", **spec):
    """A controller with a pod on each of `homes`, which `uses` so many GiB."""
    owner = objects.controller(kind, "shop", name, objects.template(name, cores, gib, **spec), len(homes))
    pods = [objects.pod(owner, f"{name}-{i}", home) for i, home in enumerate(homes)]
    return [owner, *pods, *(objects.pod_metrics(pod, 0.1, uses) for pod in pods if uses)]


def deployment(name, homes, cores=0.2, gib=0.25, strategy=None, **spec):
    """Returns the Deployment, its ReplicaSet and its pods."""
    template = objects.template(name, cores, gib, **spec)
    top = objects.controller("Deployment", "shop", name, template, len(homes))
    top["spec"]["strategy"] = strategy or {}
    hashed = {**template, "metadata": {**template["metadata"], "labels": {"app": name, "pod-template-hash": "1a"}}}
    owner = objects.controller("ReplicaSet", "shop", f"{name}-1a", hashed, len(homes))
    owner["metadata"]["ownerReferences"] = objects.pod(top, name, "")["metadata"]["ownerReferences"]
    return [top, owner, *(objects.pod(owner, f"{name}-1a-{i}", home) for i, home in enumerate(homes))]


def budget(app, pods, wanted, name=None):
    counts = {"expectedPods": pods, "currentHealthy": pods, "desiredHealthy": wanted}
    return {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": {"name": name or app, "namespace": "shop"},
        "spec": {"minAvailable": wanted, "selector": {"matchLabels": {"app": app}}},
        "status": {**counts, "disruptionsAllowed": pods - wanted},
    }


def singles(**spec):
    return [item for home in SIX for item in workload(f"app-{home}", [home], **spec)]


def removed(answer):
    return {step["node"] for step in answer["steps"]}


class PluginTest(unittest.TestCase):
    def setUp(self):
        self.file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "my cluster.json")

    def save(self, items, labels=None):
        space = objects.namespace("shop")
        space["metadata"]["labels"] |= labels or {}
        self.file.write_text(json.dumps(objects.as_list([space, *items])), encoding="utf-8")

    def call(self, *words, code=0, columns="80"):
        done = subprocess.run(
            [PLUGIN, *words], capture_output=True, text=True, check=False, env=os.environ | {"COLUMNS": columns}
        )
        self.assertEqual(done.returncode, code, done.stderr + done.stdout)
        return done.stderr if code == 2 else done.stdout

    def text(self, *words, code=0):
        return " ".join(self.call("simulate", *words, "--from", self.file, code=code).split())

    def ask(self, *words):
        return json.loads(self.call(*words, "--from", self.file, "-o", "json"))

    def plan(self, *words):
        return self.ask("simulate", "--consolidate", *words)

    def follow(self, step):
        plan = json.loads(self.call(*shlex.split(step["command"])[2:], "-o", "json"))
        self.assertEqual((plan["saving"], plan["losses"]), (step["saving"], step["losses"]))
