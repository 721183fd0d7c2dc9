#!/usr/bin/env python3
"""Databases under Packing, compared with kube-scheduler alone.

tests/integration/two_schedulers/databases_test.py BUILD [unittest's arguments]
"""

import json
import pathlib
import shlex
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from harness import MERGE, wait_for
from harness.scenario import HOSTNAME, KUBE_SCHEDULER, STOWAGE, Scenario, SharedCluster, template

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()
VOLUMES = [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]


def add_database(scenario, kind, node):
    common = {"accessModes": ["ReadWriteOnce"], "storageClassName": "local"}
    terms = [{"matchExpressions": [{"key": HOSTNAME, "operator": "In", "values": [node]}]}]
    volume = {
        "capacity": {"storage": "1Gi"},
        "local": {"path": "/data"},
        "nodeAffinity": {"required": {"nodeSelectorTerms": terms}},
    }
    scenario.api.must("POST", "/api/v1/persistentvolumes", {"metadata": {"name": node}, "spec": common | volume})
    claim = {"volumeName": node, "resources": {"requests": {"storage": "1Gi"}}}
    metadata = {"name": "data", "annotations": {"pv.kubernetes.io/bind-completed": "yes"}}
    scenario.api.must("POST", scenario.path("PersistentVolumeClaim"), {"metadata": metadata, "spec": common | claim})
    scenario.add_workload(kind, "db", scenario.scheduler, 1, cpu="1", volumes=VOLUMES)
    scenario.await_running(1, "db")


def add_application(scenario, name, replicas):
    scenario.add_workload("Deployment", name, scenario.scheduler, replicas, cpu="500m")
    scenario.await_running(replicas, name)


def runs_with(scenario, kind, cpu):
    """Starts the database with these requests, and returns whether its new pod gets a node."""
    old = {pod["metadata"]["uid"] for pod in scenario.pods("db")}
    spec = {"replicas": 1, "template": template("db", scenario.scheduler, cpu=cpu, volumes=VOLUMES)}
    scenario.api.must("PATCH", scenario.path(kind, "db"), {"spec": spec}, MERGE)
    decided = wait_for(
        "the new pod is decided",
        lambda: [
            pod for pod in scenario.running("db") + scenario.unschedulable("db") if pod["metadata"]["uid"] not in old
        ],
    )
    return "nodeName" in decided[0]["spec"]


class Databases(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(SharedCluster(BUILD))

    def test_a_deployment_with_a_local_volume_rolls_out_a_quarter_more(self):
        def play(scenario):
            add_database(scenario, "Deployment", scenario.add_nodes(6, per_zone=6)[0])
            add_application(scenario, "web", 12)
            return runs_with(scenario, "Deployment", "1250m")

        self.assertEqual(self.cluster.with_control(play), (True, True))

    def test_a_stopped_statefulset_returns_after_the_scheduler_has_restarted(self):
        def play(scenario):
            node = scenario.add_nodes(6, per_zone=6)[0]
            add_database(scenario, "StatefulSet", node)
            scenario.add_workload("Deployment", "first", KUBE_SCHEDULER, 1, cpu="500m", nodeName=node)
            scenario.api.must("PATCH", scenario.path("StatefulSet", "db"), {"spec": {"replicas": 0}}, MERGE)
            wait_for("the database is gone", lambda: scenario.api("GET", scenario.path("Pod", "db-0"))[0] == 404)
            self.cluster.kill_stowage()
            self.cluster.start_stowage(BUILD)
            add_application(scenario, "web", 16)
            return runs_with(scenario, "StatefulSet", "1250m")

        self.assertEqual(self.cluster.with_control(play), (True, True))

    def test_the_pods_of_a_service_get_three_nodes_without_a_common_owner(self):
        def play(scenario):
            service = {"selector": {"app": "broker"}, "clusterIP": "None"}
            scenario.api.must("POST", scenario.path("Service"), {"metadata": {"name": "broker"}, "spec": service})
            for number, node in enumerate(scenario.add_nodes(3)):
                scenario.add_pod(f"web-{number}", scenario.scheduler, nodeName=node)
            for number in range(3):
                scenario.add_pod(f"broker-{number}", scenario.scheduler, cpu="500m")
            scenario.await_running(3, "broker")
            return len({pod["spec"]["nodeName"] for pod in scenario.running("broker")})

        self.assertEqual(self.cluster.with_control(play), (3, 3))

    def test_check_warns_of_a_full_node_and_the_commands_of_explain_make_room(self):
        with Scenario(self.cluster, STOWAGE) as scenario:
            add_database(scenario, "StatefulSet", scenario.add_nodes(1)[0])
            add_application(scenario, "web", 6)
            scenario.add_nodes(1)
            findings = self.cluster.plugin("check", "-o", "json")
            self.assertIn('"node-bound-pods"', findings)
            self.assertIn('"replicas-on-one-node"', findings)
            self.assertFalse(runs_with(scenario, "StatefulSet", "2"))
            answer = json.loads(self.cluster.plugin("explain", "db-0", "-n", scenario.namespace, "-o", "json"))
            move, uncordon = answer["proposals"][0]["changes"]
            for command in move["command"].split(" && "):
                self.cluster.kubectl(*shlex.split(command)[1:])
            scenario.await_running(6, "web")
            self.cluster.kubectl(*shlex.split(uncordon["command"])[1:])
            scenario.await_running(1, "db")


if __name__ == "__main__":
    unittest.main(verbosity=2)
