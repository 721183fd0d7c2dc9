#!/usr/bin/env python3
"""Nodes that are bad in a way that their objects do not show, with the real API server and controllers. The test plays the
kubelets: that of the bad node refuses each pod, the others run it at once.

tests/integration/bad_nodes/bad_nodes_test.py BUILD [unittest's arguments]

  STOWAGE_BAD_NODE_SECONDS  how long the bad node moves around (default 15; ten minutes in `make full`)
  STOWAGE_BAD_NODE_SEED     which moves (default 1; printed)
"""

import calendar
import collections
import os
import pathlib
import random
import sys
import time
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from harness import MERGE, ControlPlane, wait_for

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
SECONDS = int(os.environ.get("STOWAGE_BAD_NODE_SECONDS") or 15)
SEED = int(os.environ.get("STOWAGE_BAD_NODE_SEED") or 1)
NODES = [f"n{i}" for i in range(5)]
PODS = "/api/v1/namespaces/default/pods"
KINDS = {"web": "replicasets", "api": "replicasets", "db": "statefulsets"}
OFTEN = 3  # failures on one node, after which a controller's pods have to go elsewhere
SEEN_WITHIN = 3  # seconds in which the scheduler has heard of a failure
REMEMBERED = 590  # seconds that it remembers it at least


def pod_spec():
    requests = {"cpu": "500m", "memory": "256Mi"}
    return {
        "schedulerName": "stowage-scheduler",
        "terminationGracePeriodSeconds": 0,
        "containers": [{"name": "main", "image": "example.test/app:1", "resources": {"requests": requests}}],
    }


def placed_at(pod):
    """Seconds since the epoch."""
    bound = next(c for c in pod["status"]["conditions"] if c["type"] == "PodScheduled")
    return calendar.timegm(time.strptime(bound["lastTransitionTime"], "%Y-%m-%dT%H:%M:%SZ"))


class Kubelets:
    def __init__(self, api):
        self.api = api
        self.running = collections.defaultdict(list)  # by controller: names of pods
        self.failures = collections.defaultdict(list)  # by controller and node: when
        self.started = 0
        self.refused = 0
        self.judged = 0  # pods that had to avoid some node
        self.wrong = []  # pods that went to a node that the scheduler knew to be bad

    def judge(self, pod, controller, node):
        placed = placed_at(pod)
        known_bad = [
            other
            for other in NODES
            if sum(at + SEEN_WITHIN <= placed < at + REMEMBERED for at in self.failures[controller, other]) >= OFTEN
        ]
        better = self.better(controller)
        if known_bad and better:
            self.judged += 1
            if node in known_bad:
                self.wrong.append(f"{pod['metadata']['name']} on {node}, not on {better}")

    def better(self, controller):
        return [node for node in NODES if len(self.failures[controller, node]) < OFTEN]

    def forget(self, controller):
        for node in NODES:
            self.failures[controller, node].clear()

    def play(self, bad):
        """Looks at every pod once."""
        self.running.clear()
        for pod in self.api.must("GET", PODS)["items"]:
            node, phase = pod["spec"].get("nodeName"), pod["status"]["phase"]
            if not node or phase == "Failed":
                continue
            name = pod["metadata"]["name"]
            controller = next((owner["name"] for owner in pod["metadata"].get("ownerReferences", [])), "")
            if phase == "Pending":
                self.judge(pod, controller, node)
                status = {
                    "phase": "Running",
                    "conditions": [*pod["status"]["conditions"], {"type": "Ready", "status": "True"}],
                }
                if node == bad:
                    status = {
                        "phase": "Failed",
                        "reason": "UnexpectedAdmissionError",
                        "message": "no healthy devices present",
                    }
                if self.api("PATCH", f"{PODS}/{name}/status", {"status": status}, MERGE)[0] >= 300:
                    continue  # deleted meanwhile
                if node == bad:
                    self.failures[controller, node].append(int(time.time()))
                    self.refused += 1
                    continue
                self.started += 1
            self.running[controller].append(name)


class BadNodes(unittest.TestCase):
    def setUp(self):
        plane = self.enterContext(ControlPlane("--no-node-taints"))
        self.folder, self.api = plane.folder, plane.api
        plane.start_controllers("replicaset", "statefulset")
        room = {"cpu": "32", "memory": "64Gi", "pods": "110"}
        for name in NODES:
            self.api.must(
                "POST", "/api/v1/nodes", {"metadata": {"name": name}, "status": {"allocatable": room, "capacity": room}}
            )
        plane.start_stowage(BUILD)

    def place(self, name):
        self.api.must("POST", PODS, {"metadata": {"name": name}, "spec": pod_spec()})
        return wait_for(f"{name} is bound", lambda: self.api.must("GET", f"{PODS}/{name}")["spec"].get("nodeName"))

    def test_a_policy_refuses_bindings_to_one_node(self):
        refused = self.place("seed")
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods/binding"]}
        policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic"
        self.api.must(
            "POST",
            policies + "ies",
            {
                "metadata": {"name": "refuse"},
                "spec": {
                    "matchConstraints": {"resourceRules": [rule]},
                    "validations": [
                        {"expression": f"object.target.name != '{refused}'", "message": "not on this node"}
                    ],
                },
            },
        )
        self.api.must(
            "POST",
            policies + "ybindings",
            {"metadata": {"name": "refuse"}, "spec": {"policyName": "refuse", "validationActions": ["Deny"]}},
        )
        self.api.must("POST", PODS, {"metadata": {"name": "probe"}, "spec": {**pod_spec(), "schedulerName": "nobody"}})
        binding = {"metadata": {"name": "probe"}, "target": {"kind": "Node", "name": refused}}
        wait_for(
            "the policy is in force", lambda: self.api("POST", f"{PODS}/probe/binding?dryRun=All", binding)[0] == 422
        )
        for number in range(4):
            self.assertNotEqual(self.place(f"p-{number}"), refused)
        self.assertIn("not on this node", (self.folder / "scheduler.log").read_text())

    def test_administrators_hear_of_a_node_on_which_containers_crash(self):
        def set_status(name, status):
            self.api.must("PATCH", f"{PODS}/{name}/status", {"status": status}, MERGE)

        crashing = {
            "name": "main",
            "ready": False,
            "restartCount": 3,
            "image": "example.test/app:1",
            "imageID": "",
            "state": {"waiting": {"reason": "CrashLoopBackOff"}},
        }
        names = ["etl-bbbbb", "etl-ccccc", "etl-ddddd"]  # one workload, by their generated names
        (bad,) = {self.place(name) for name in names}
        for name in names:
            set_status(name, {"phase": "Running", "containerStatuses": [crashing]})
        self.assertNotEqual(self.place("etl-fffff"), bad)
        set_status("etl-fffff", {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]})
        # A kubelet reports the end of the containers before the phase.
        set_status("etl-fffff", {"conditions": [{"type": "Ready", "status": "False", "reason": "PodCompleted"}]})
        set_status("etl-fffff", {"phase": "Succeeded"})
        path = "/api/v1/namespaces/default/events?fieldSelector=reason%3DPodsFailOnNode"
        (event,) = wait_for("the node has an event", lambda: self.api.must("GET", path)["items"])
        self.assertEqual((event["involvedObject"]["kind"], event["involvedObject"]["name"]), ("Node", bad))
        self.assertIn("3 pods failed here", event["message"])

    def create(self, name, replicas):
        labels = {"app": name}
        spec = {
            "replicas": replicas,
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod_spec()},
        }
        self.api.must(
            "POST", f"/apis/apps/v1/namespaces/default/{KINDS[name]}", {"metadata": {"name": name}, "spec": spec}
        )

    def recreate(self, name, replicas):
        """With a new uid, of which the scheduler knows no failures. No garbage collector runs here."""
        path = f"/apis/apps/v1/namespaces/default/{KINDS[name]}/{name}"
        self.api.must("PATCH", path, {"spec": {"replicas": 0}}, MERGE)
        wait_for(f"{name} has no pods", lambda: not self.api.must("GET", f"{PODS}?labelSelector=app%3D{name}")["items"])
        self.api.must("DELETE", path)
        self.create(name, replicas)

    def test_a_bad_node_moves_around(self):
        """Each time all controllers reach their replicas, and a controller's pods leave a node on which three have failed."""
        print(f"STOWAGE_BAD_NODE_SEED={SEED}", flush=True)
        chance, kubelets, moves = random.Random(SEED), Kubelets(self.api), 0
        replicas = dict.fromkeys(KINDS, 4)
        for name, count in replicas.items():
            self.create(name, count)

        def all_run(bad):
            kubelets.play(bad)
            return all(len(kubelets.running[name]) == count for name, count in replicas.items())

        end = time.monotonic() + SECONDS
        while time.monotonic() < end:
            bad, name = chance.choice(NODES), chance.choice(list(KINDS))
            replicas[name] = chance.randint(1, 8)
            self.api.must(
                "PATCH",
                f"/apis/apps/v1/namespaces/default/{KINDS[name]}/{name}",
                {"spec": {"replicas": replicas[name]}},
                MERGE,
            )
            for pod in [pod for pods in kubelets.running.values() for pod in pods if chance.random() < 0.3]:
                self.api("DELETE", f"{PODS}/{pod}", {"gracePeriodSeconds": 0})
            wait_for(f"move {moves}, bad node {bad}: all of {replicas} run", lambda bad=bad: all_run(bad))
            for pod in self.api.must("GET", f"{PODS}?fieldSelector=status.phase%3DFailed")["items"]:
                self.api("DELETE", f"{PODS}/{pod['metadata']['name']}")
            # Once a controller has failed often on every node, none of its pods can be judged.
            for name in [name for name in KINDS if not kubelets.better(name)]:
                self.recreate(name, replicas[name])
                kubelets.forget(name)
            moves += 1
        print(
            f"{moves} moves, {kubelets.started} pods started, {kubelets.refused} failed, {kubelets.judged} judged",
            flush=True,
        )
        self.assertGreater(kubelets.refused, 0, "no pod ever went to a bad node: nothing was shown")
        if SECONDS >= 300:
            self.assertGreater(kubelets.judged, SECONDS // 10, "too few pods had a node to avoid")
        self.assertEqual(kubelets.wrong, [])


if __name__ == "__main__":
    unittest.main()
