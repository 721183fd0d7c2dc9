#!/usr/bin/env python3
"""Preemption for a deferred resize, compared with the real kube-scheduler. It needs Kubernetes 1.38 or later.

K8S=1.38.0-rc.0 tests/integration/two_schedulers/resize_test.py BUILD [unittest's arguments]
"""

import pathlib
import random
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from harness import MERGE, wait_for
from harness.kubelets import condition
from harness.scenario import KUBE_SCHEDULER, SharedCluster

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()
STRATEGIC = "application/strategic-merge-patch+json"


def defer_resize(scenario, name, cpu):
    """Asks for more CPU, and answers as the kubelet of a full node does."""
    path = scenario.path("Pod", name)
    pod = scenario.api.must("GET", path)
    granted = pod["spec"]["containers"][0]["resources"]
    status = {"name": "main", "resources": granted, "allocatedResources": granted["requests"], "state": {"running": {}}}
    scenario.kubelets.report(pod, "Running", containerStatuses=[status])
    wanted = {"name": "main", "resources": {"requests": {"cpu": cpu}}}
    scenario.api.must("PATCH", f"{path}/resize", {"spec": {"containers": [wanted]}}, STRATEGIC)
    deferred = {"type": "PodResizePending", "status": "True", "reason": "Deferred"}
    scenario.kubelets.report(pod, "Running", conditions=[deferred])


def outcome(scenario, name, node):
    """Returns the pod's first FailedScheduling message, and the pods that were preempted on its node."""

    def fits():
        return condition(scenario.api.must("GET", scenario.path("Pod", name)), "SchedulerEvaluationCompleted")

    def messages():
        query = f"?fieldSelector=involvedObject.name={name},reason=FailedScheduling"
        events = scenario.api.must("GET", scenario.path("Event") + query)["items"]
        return [event["message"] for event in sorted(events, key=lambda event: event["eventTime"])]

    wait_for("the resize is evaluated", lambda: fits() or messages())
    message = next(iter(messages()), "").replace(node, "NODE")
    if "found potential victims" in message:
        assert wait_for("the resize fits", fits)["reason"] == "DeferredPodResize"
    on_node = {pod["metadata"]["name"] for _, pod in scenario.kubelets.history if pod["spec"]["nodeName"] == node}
    return message, sorted(on_node & scenario.kubelets.preempted)


class DeferredResizes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(SharedCluster(BUILD))
        minor = int(cls.cluster.api.must("GET", "/version")["minor"].rstrip("+"))
        assert minor >= 38, "this test needs Kubernetes 1.38 or later: name that version in K8S"
        classes = [{"metadata": {"name": f"p{value}"}, "value": value} for value in range(6)]
        for each in (*classes, {"metadata": {"name": "polite"}, "value": 9, "preemptionPolicy": "Never"}):
            cls.cluster.api.must("POST", "/apis/scheduling.k8s.io/v1/priorityclasses", each)

    def compare(self, play):
        ours, control = self.cluster.with_control(play)
        self.assertEqual(ours, control)
        return ours

    def test_random_nodes_lose_the_same_pods(self):
        def play(scenario):
            rng, nodes = random.Random(1), scenario.add_nodes(24)
            for i, node in enumerate(nodes):
                for app, priority in zip(("grows", "a", "b", "c"), rng.sample(range(6), 4)):
                    options = {"cpu": f"{rng.randint(5, 10)}00m", "priorityClassName": f"p{priority}"}
                    # No scheduler preempts for the pods of "c", whose resizes only stand in the way.
                    scheduler = "absent" if app == "c" else scenario.scheduler
                    scenario.add_pod(f"{app}-{i}", scheduler, nodeName=node, **options)
            scenario.await_running(4 * len(nodes), "grows", "a", "b", "c")
            for i in range(len(nodes)):
                if rng.random() < 0.5:
                    defer_resize(scenario, f"c-{i}", "3")
                defer_resize(scenario, f"grows-{i}", f"{rng.randint(12, 36)}00m")
            return [outcome(scenario, f"grows-{i}", node) for i, node in enumerate(nodes)]

        self.assertLessEqual({0, 1, 2}, {len(victims) for _, victims in self.compare(play)})

    def test_the_node_and_the_priority_class_can_forbid_preemption(self):
        def play(scenario):
            nodes = scenario.add_nodes(2)
            policy = {"podPreemptionPolicy": {"disableResizePreemption": ["example.test/autoscaler"]}}
            scenario.api.must("PATCH", f"/api/v1/nodes/{nodes[0]}", {"spec": policy}, MERGE)
            for i, priority in enumerate(("high", "polite")):
                scenario.add_pod(f"low-{i}", KUBE_SCHEDULER, cpu="3", nodeName=nodes[i])
                scenario.add_pod(f"grows-{i}", scenario.scheduler, nodeName=nodes[i], priorityClassName=priority)
            scenario.await_running(4, "low", "grows")
            for i in range(2):
                defer_resize(scenario, f"grows-{i}", "2")
            return [outcome(scenario, f"grows-{i}", node) for i, node in enumerate(nodes)]

        self.assertEqual([victims for _, victims in self.compare(play)], [[], []])

    def test_kube_scheduler_does_not_put_the_replacement_into_the_freed_capacity(self):
        def play(scenario):
            [node] = scenario.add_nodes(1)
            scenario.add_workload("Deployment", "low", KUBE_SCHEDULER, replicas=3, cpu="1")
            scenario.add_pod("grows", scenario.scheduler, cpu="1", priorityClassName="high")
            scenario.await_running(4, "low", "grows")
            defer_resize(scenario, "grows", "2")
            _, victims = outcome(scenario, "grows", node)
            scenario.await_unschedulable(1, "low")
            return len(victims), len(scenario.running("low"))

        self.assertEqual(self.compare(play), (1, 2))


if __name__ == "__main__":
    unittest.main()
