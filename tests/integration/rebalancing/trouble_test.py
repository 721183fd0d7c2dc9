#!/usr/bin/env python3
"""The rebalancer does no harm in trouble, with the real API server and controllers. A watch of the pods is the judge.

tests/integration/rebalancing/trouble_test.py BUILD [unittest's arguments]

  STOWAGE_LEADER_KILLS    default 10
  STOWAGE_OUTAGE_SECONDS  for which the API server is unavailable (default 5)
"""

import json
import os
import pathlib
import sys
import time
import unittest

from live_cluster import HISTORY, LEASE, MERGE, SYSTEM, LiveCluster, wait_for
from stage import Stage, install, job, workload

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
KILLS = int(os.environ.get("STOWAGE_LEADER_KILLS") or 10)
OUTAGE = int(os.environ.get("STOWAGE_OUTAGE_SECONDS") or 5)
MAX_UNAVAILABLE = 5  # the default
MIN_READY = 4  # seconds
RBAC = "/apis/rbac.authorization.k8s.io/v1"
# The rules of the chart by which the rebalancer reads controllers.
CONTROLLER_RULES = (
    ["deployments", "replicasets", "statefulsets"],
    ["replicationcontrollers"],
    ["jobs"],
    ["statefulgroups"],
)
NEW_IMAGE = {"template": {"spec": {"containers": [{"name": "main", "image": "example.test/app:2"}]}}}


def causes_of(plan):
    return {kept["node"]: kept["cause"] for kept in plan["kept"]}


def failure_policy(action, **match):
    return {"podFailurePolicy": {"rules": [{"action": action, **match}]}}


class Trouble(unittest.TestCase):
    """The tests share the control plane. Each has its own namespace, workers and scheduler."""

    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.cluster = LiveCluster(BUILD)
        cls.addClassCleanup(cls.cluster.close)
        cls.config = install(cls.cluster)

    def begin(self, namespace, **settings):
        self.addCleanup(self.cluster.clear, namespace)
        self.addCleanup(self.cluster.print_state)  # shown if the test has failed
        self.stage = Stage(self.cluster, self.config, namespace, **settings)
        self.watch = self.stage.watch
        self.addCleanup(self.watch.close)
        return self.cluster, self.stage, self.watch

    def replace_leader(self):
        """An empty holder spares the wait for the end of the Lease."""
        self.cluster.kill()
        self.cluster.api.must("PATCH", LEASE, {"spec": {"holderIdentity": ""}}, MERGE)
        self.cluster.start_scheduler()

    def await_state(self, text):
        return wait_for(f"the state has '{text}'", lambda: text in (state := self.cluster.plan()["state"]) and state)

    def had_its_turn(self):
        """A new leader waits one interval after its first plan. It has then acted on the second plan."""
        return self.cluster.metric("rebalancer_plans_total") >= 3

    def await_emptied(self, nodes):
        wait_for(
            f"{sorted(nodes)} are empty, and no pod is missing",
            lambda: not self.watch.nodes() & set(nodes) and not self.watch.missing(),
        )

    def await_rest(self):
        wait_for("the rebalancer rests", self.cluster.at_rest)
        self.cluster.await_metric("rebalancer_open_moves", 0)

    def log(self):
        return self.cluster.log_of("scheduler").read_text()

    def test_the_loss_is_bounded_while_no_pod_starts_and_leaders_die(self):
        def is_stopped():
            state = cluster.plan()["state"]
            return state.startswith("stopped: ") and f"maxUnavailable is {MAX_UNAVAILABLE}" in state

        cluster, stage, watch = self.begin("bounded", moveTimeout="3s")
        sources = [f"source-{number}" for number in range(6)]
        # A new leader knows no reservation. The other pool keeps it from placing a replacement on a source.
        stage.add_nodes(dict.fromkeys(sources, 2), pool="former")
        stage.run(
            {f"{node}-{letter}": (workload("Deployment"), [node, "keep-0"]) for node in sources for letter in "ab"}
        )
        stage.set_pulls(False)
        cluster.start_scheduler()
        for _ in range(KILLS):
            # A leader dies right after an eviction, or when it has declined to evict.
            before = len(watch.evicted)
            wait_for("the leader evicts or stops", lambda before=before: len(watch.evicted) > before or is_stopped())
            self.assertLessEqual(watch.most_missing, MAX_UNAVAILABLE)
            self.replace_leader()

        cluster.await_metric("rebalancer_missing_pods", MAX_UNAVAILABLE)
        cluster.await_metric('rebalancer_paused{reason="max_unavailable"}', 1)
        wait_for("the leader stops", lambda: is_stopped() and self.had_its_turn())
        self.assertEqual((watch.missing(), len(watch.evicted)), (MAX_UNAVAILABLE, MAX_UNAVAILABLE))
        self.assertIn("rebalancing stopped", self.log())
        for plan in (cluster.plan(), json.loads(cluster.stowage("rebalance", "-o", "json"))):
            self.assertCountEqual(
                [each["pod"] for each in plan["missing"]], [f"bounded/{pod.name}" for pod in watch.evicted]
            )

        stage.set_pulls(True)
        self.await_emptied(sources)
        self.await_rest()
        self.assertEqual((watch.most_missing, watch.most_unavailable, watch.moved_again()), (MAX_UNAVAILABLE, 1, []))
        self.assertEqual(
            [cluster.metric(f"rebalancer_{series}") for series in ("missing_pods", 'paused{reason="max_unavailable"}')],
            [0, 0],
        )
        for text in ("missing pod is back", "rebalancing goes on", "move succeeded"):
            self.assertIn(text, self.log())
        evictions = [line for line in self.log().splitlines() if "evicting pod" in line]
        for pod in watch.evicted[MAX_UNAVAILABLE:]:
            self.assertTrue(
                any(pod.name in line and pod.node in line for line in evictions), f"the log names the eviction of {pod}"
            )

    def test_moves_go_on_after_an_outage_of_the_api_server(self):
        """One node is half empty. The other one ends during the outage, so the dry run for a third node gets no answer."""
        cluster, stage, watch = self.begin("outage", maxConcurrentNodes=2, minPodAge="3s")
        sources = ["a", "b", "c"]
        for node in sources:
            stage.add_nodes({node: 2, f"{node}-keep-0": 16, f"{node}-keep-1": 16}, pool=node)
        stage.run(
            {
                node: (workload("Deployment", pool=node), [node, node, f"{node}-keep-0", f"{node}-keep-1"])
                for node in sources
            }
        )
        stage.set_pulls(False)
        wait_for(
            "all pods are old enough for one plan", lambda: time.time() > max(pod.ready_at for pod in watch.pods()) + 4
        )
        cluster.start_scheduler("scheduler", "--leader-elect=false")  # a leader would exit during a long outage
        wait_for("two nodes are being emptied", lambda: len(watch.evicted) == 2)
        fast = watch.evicted[0].node
        stage.set_pulls(True, pool=fast)
        wait_for(
            "the last replacement of one node is ready", lambda: fast not in watch.nodes() and watch.missing() == 1
        )

        cluster.control("kill-apiserver")
        time.sleep(OUTAGE)  # the trouble itself; nothing is awaited
        cluster.restart_api_server()
        watch.resume()
        stage.set_pulls(True)
        self.await_emptied(sources)
        self.await_rest()
        self.assertEqual((len(watch.evicted), watch.most_unavailable, watch.unschedulable), (6, 1, set()))
        self.assertEqual(cluster.metric('rebalancer_moves_total{result="failed"}'), 0)

    def stage_pods_that_stay_or_move(self):
        """Each workload has a full node of its own name. Returns the causes of the nodes that must stay, and the nodes that must go."""
        on_delete = {"updateStrategy": {"type": "OnDelete"}}
        partition = {"updateStrategy": {"rollingUpdate": {"partition": 3}}}
        disrupted = {"onPodConditions": [{"type": "DisruptionTarget"}]}
        stay = {
            "lacks-a-pod": ("NotReady", workload("Deployment", pod={"priorityClassName": "deleted"})),
            "on-delete": ("Rollout", workload("StatefulSet", **on_delete)),
            "partition": ("Rollout", workload("StatefulSet", **partition)),
            "paused": ("Rollout", workload("Deployment")),
            "last-retry": ("JobMayFail", job(backoffLimit=0)),
            "deadline": ("JobMayFail", job(activeDeadlineSeconds=86400)),
            "fail-rule": ("JobMayFail", job(**failure_policy("FailJob", **disrupted))),
        }
        move = {
            "whole": workload("Deployment"),
            "on-delete-unchanged": workload("StatefulSet", **on_delete),
            "partition-unchanged": workload("StatefulSet", **partition),
            "has-retries": job(),
            "ignores-disruptions": job(backoffLimit=0, **failure_policy("Ignore", **disrupted)),
        }
        stage, api = self.stage, self.cluster.api
        classes = "/apis/scheduling.k8s.io/v1/priorityclasses"
        api.must("POST", classes, {"metadata": {"name": "deleted"}, "value": 0})
        # A StatefulSet of three keeps its majority only with a third target.
        stage.add_nodes(dict.fromkeys([*stay, *move], 1) | {"min-ready": 2, "scaled-in": 1, "keep-2": 32})
        # A pod that is resized from three cores to one fits on a snug node, but its replacement does not.
        stage.add_nodes({"resized": 3, "snug": 4}, pool="snug")
        stage.add_nodes({"resized-with-room": 3, "also-snug": 4, "roomy": 16}, pool="roomy")
        workloads = {name: item for name, (_, item) in stay.items()} | move
        stage.run(
            {name: (item, [name, "keep-0", "keep-1"]) for name, item in workloads.items()}
            | {
                "min-ready": (
                    workload("StatefulSet", minReadySeconds=MIN_READY),
                    ["min-ready", "min-ready", "keep-0", "keep-1"],
                ),
                "scaled-in": (workload("StatefulSet"), ["keep-0", "keep-1", "scaled-in"]),
                "resized": (workload("Deployment", cores=3, pool="snug"), ["resized"]),
                "resized-with-room": (workload("Deployment", cores=3, pool="roomy"), ["resized-with-room"]),
            }
        )

        api.must("DELETE", f"{classes}/deleted")
        wait_for("new pods are refused", lambda: stage.refuses(priorityClassName="deleted"))
        stage.change("deployments", "lacks-a-pod", {"replicas": 4})
        stage.change("deployments", "paused", {"paused": True} | NEW_IMAGE)
        for name in ("on-delete", "partition"):
            stage.change("statefulsets", name, NEW_IMAGE)
        for name in ("resized", "resized-with-room"):
            stage.resize(name, cores=1)
        causes = {name: cause for name, (cause, _) in stay.items()} | {"resized": "NoRoom"}
        return causes, {*move, "min-ready", "scaled-in", "resized-with-room"}

    def test_pods_stay_if_a_move_would_do_harm(self):
        def evicted(name):
            return [pod for pod in watch.evicted if pod.workload == name]

        cluster, stage, watch = self.begin("stay", maxConcurrentNodes=20, maxUnavailable=20, relax=["Headroom"])
        causes, emptied = self.stage_pods_that_stay_or_move()
        last_member = "/api/v1/namespaces/stay/pods/scaled-in-2"
        cluster.api.must("PATCH", last_member, {"metadata": {"finalizers": ["example.test/slow"]}}, MERGE)
        self.addCleanup(cluster.api, "PATCH", last_member, {"metadata": {"finalizers": None}}, MERGE)
        stage.add_silent_nodes(f"silent-{number}" for number in range(4))

        cluster.start_scheduler()
        cluster.await_metric('rebalancer_paused{reason="nodes_not_ready"}', 1)
        self.assertRegex(self.await_state("nodes are not ready"), "^stopped: ")
        wait_for("the leader has had its turn", self.had_its_turn)
        self.assertEqual(watch.evicted, [])
        stage.annotate("silent-0", "silent", None)

        # The StatefulSet is scaled in while its evicted member terminates, so no replacement ever comes.
        wait_for("the last member is evicted", lambda: evicted("scaled-in"))
        stage.change("statefulsets", "scaled-in", {"replicas": 2})
        cluster.api.must("PATCH", last_member, {"metadata": {"finalizers": None}}, MERGE)
        wait_for(
            "only the member that is scaled in is missing", lambda: not watch.nodes() & emptied and watch.missing() == 1
        )
        self.await_rest()
        self.assertEqual(cluster.metric('rebalancer_moves_total{result="failed"}'), 0)
        self.assertEqual(cluster.metric('rebalancer_nodes_total{result="emptied"}'), len(emptied))
        self.assertEqual(watch.unschedulable, set())
        self.assertEqual([new.node for old, new in watch.moves if old.node == "resized-with-room"], ["roomy"])
        first, second = evicted("min-ready")
        (replacement,) = (pod for pod in watch.pods() if pod.name == first.name)
        self.assertGreaterEqual(second.deleted_at, replacement.ready_at + MIN_READY)

        for _ in range(2):
            self.replace_leader()
            wait_for("the leader has had its turn", self.had_its_turn)
        self.assertEqual({pod.node for pod in watch.evicted}, emptied)
        for plan in (cluster.plan(), json.loads(cluster.stowage("rebalance", "-o", "json"))):
            self.assertEqual({node: causes_of(plan).get(node) for node in causes}, causes)
        jobs = {
            each["metadata"]["name"]: each["status"] for each in cluster.items("/apis/batch/v1/namespaces/stay/jobs")
        }
        self.assertEqual(
            {name: status.get("conditions", []) for name, status in jobs.items()}, {name: [] for name in jobs}
        )
        self.assertEqual(
            {name: status["failed"] for name, status in jobs.items() if "failed" in status}, {"has-retries": 1}
        )

    def withdraw_new_permissions(self):
        """Leaves those of a release whose rebalancer reads no controllers and keeps no history. Returns what grants them again."""

        def put(cluster_rules, history_rules):
            for path, rules in zip(roles, (cluster_rules, history_rules), strict=True):
                cluster.api.must("PATCH", path, {"rules": rules}, MERGE)

        cluster = self.cluster
        roles = (
            f"{RBAC}/clusterroles/stowage-scheduler.{SYSTEM}",
            f"{RBAC}/namespaces/{SYSTEM}/roles/stowage-scheduler-rebalancer",
        )
        granted = [cluster.api.must("GET", path)["rules"] for path in roles]
        kept = [rule for rule in granted[0] if rule["resources"] not in CONTROLLER_RULES]
        self.assertEqual(len(kept), len(granted[0]) - len(CONTROLLER_RULES) - 1)  # gangs read Jobs, too
        # Placement reads StatefulSets under a rule of its own, which such a release lacks as well.
        kept = [rule for rule in kept if "statefulsets" not in rule["resources"]]
        self.addCleanup(put, *granted)
        put(kept, [])
        wait_for(
            "the permissions are gone",
            lambda: (
                not cluster.scheduler_may(verb="list", group="batch", resource="jobs")
                and not cluster.may_keep_history()
            ),
        )
        return lambda: put(*granted)

    def test_without_its_new_permissions_one_pod_moves_at_a_time(self):
        degraded = [f'feature_degraded{{feature="rebalancing-{what}"}}' for what in ("controllers", "history")]
        cluster, stage, watch = self.begin("older", maxEmptyNodes=1, maxConcurrentNodes=2)
        stage.add_nodes({"a": 3, "b": 3, "store": 1})
        stage.run(
            {f"{node}-{number}": (workload("Deployment"), [node, "keep-0"]) for node in "ab" for number in range(3)}
            | {"store": (workload("StatefulSet"), ["store", "keep-0"])}
        )
        grant = self.withdraw_new_permissions()
        stage.set_pulls(False)
        cluster.start_scheduler()
        wait_for("a pod is evicted", lambda: watch.evicted)
        state = self.await_state("; one pod moves at a time, because the scheduler ")
        for resource in ("deployments", "statefulsets", "jobs"):
            self.assertIn(resource, state)
        self.assertIn("configmap", state.lower())
        self.assertEqual([cluster.metric(series) for series in degraded], [1, 1])
        self.assertEqual(causes_of(cluster.plan())["store"], "UnknownController")
        stage.set_pulls(True)
        first = watch.evicted[0].node
        self.await_emptied([first])
        cluster.await_metric('rebalancer_paused{reason="empty_nodes"}', 1)
        self.assertEqual((len(watch.evicted), watch.most_missing), (3, 1))

        grant()
        for series in degraded:
            cluster.await_metric(series, 0)
        wait_for("the state names no permission", lambda: "one pod moves at a time" not in cluster.plan()["state"])
        stage.set_pulls(False)
        stage.configure(maxEmptyNodes=3)
        wait_for("all other pods move at the same time", lambda: watch.missing() == 4)
        stage.set_pulls(True)
        self.await_emptied(["a", "b", "store"])
        cluster.api.must("GET", HISTORY)


if __name__ == "__main__":
    unittest.main(buffer=True)
