#!/usr/bin/env python3
"""The eviction webhook with the real API server, controllers, kube-scheduler and kubectl drain, and the chart's permissions.

No test waits for a deadline. `make full` also runs the other webhook_*_test.py.

tests/integration/rebalancing/webhook_test.py BUILD [unittest's arguments]
"""

import json

from live_cluster import ACCOUNTS, MERGE, SYSTEM, wait_for
from node_pool import CORDON, EVICTION, RELEASED, annotation, deadline_of
from pod_watch import seconds
from webhook_case import WebhookCase, main


class Drains(WebhookCase):
    concurrent = True

    def test_a_drain_of_thirty_single_replicas_starts_all_new_pods_at_once(self):
        pool, apps = self.pool(), [f"app{number}" for number in range(30)]
        for app in apps:
            pool.deploy(app)
        pool.prepare_drain(starts_pods=False)
        drain = pool.start_drain()
        for app in apps:
            pool.await_surge_pod(app)
        pool.let_pods_start(pool.new)
        self.assertEqual(pool.finish(drain), set())
        self.assertNotIn(0, self.cluster.answers("held"))

    def test_only_the_control_has_outages(self):
        def outages(pool):
            pool.deploy("single")
            pool.deploy("three", replicas=3)
            pool.deploy("scratch", pod={"volumes": [{"name": "tmp", "emptyDir": {}}]})
            container = {
                "name": "main",
                "image": "example.test/app:1",
                "ports": [{"containerPort": 80, "hostPort": 80}],
            }
            pool.deploy("port", pod={"containers": [container]})
            pool.prepare_drain(starts_pods=pool.opted_in)
            drain = pool.start_drain("--delete-emptydir-data")
            drain.wait()
            pool.let_pods_start(pool.new)
            return pool.finish(drain)

        self.assertEqual(outages(self.pool()), set())
        self.assertEqual(outages(self.pool(opted_in=False)), {"single", "three", "scratch", "port"})

    def test_both_schedulers_hold_the_same_one_of_two_replicas(self):
        pool = self.pool()
        pool.deploy("web", replicas=2)
        pool.prepare_drain(starts_pods=False)
        held, other = sorted(pool.pods("web"), key=lambda pod: pod.uid)
        for port in self.cluster.service.endpoints.values():
            allowed = [self.cluster.webhook.review(port, pool.name, pod.name)["allowed"] for pod in (other, held)]
            self.assertEqual(allowed, [True, False])
        drain = pool.start_drain()
        wait_for("a pod is evicted", lambda: pool.watch.evicted)
        pool.let_pods_start(pool.new)
        self.assertEqual(pool.finish(drain), set())

    def check_autoscaler(self, taint, version):
        pool, pod = self.single_replica(closed_by={"taints": [{"key": taint, "effect": "NoSchedule"}]})
        refusal = pool.evict(pod, version)
        self.assertEqual(refusal["code"], 429)
        self.assertIn(f"until a new pod of Deployment {pool.name}/web is ready", refusal["message"])
        self.assertNotIn("retryAfterSeconds", refusal.get("details", {}))
        wait_for("the eviction is allowed", lambda: pool.evict(pod, version)["code"] == 201)
        self.assertEqual(pool.finish(), set())

    def test_the_taint_and_the_api_version_of_cluster_autoscaler(self):
        self.check_autoscaler("ToBeDeletedByClusterAutoscaler", "policy/v1beta1")

    def test_the_taint_of_karpenter(self):
        self.check_autoscaler("karpenter.sh/disrupted", "policy/v1")

    def test_pods_that_cannot_surge_are_evicted_at_the_first_attempt(self):
        pool = self.pool()
        size, common = {"storage": "1Gi"}, {"accessModes": ["ReadWriteOnce"]}
        volume = common | {"capacity": size, "csi": {"driver": "example.test", "volumeHandle": "disk"}}
        pool.api.must("POST", "/api/v1/persistentvolumes", {"metadata": {"name": pool.name}, "spec": volume})
        claim = {
            "metadata": {"name": "data", "annotations": {"pv.kubernetes.io/bind-completed": "yes"}},
            "spec": common | {"resources": {"requests": size}, "volumeName": pool.name},
        }
        pool.api.must("POST", f"{pool.path}/persistentvolumeclaims", claim)
        memory = {"name": "memory", "target": {"type": "Utilization", "averageUtilization": 80}}
        autoscaler = {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "scaled"},
            "maxReplicas": 5,
            "metrics": [{"type": "Resource", "resource": memory}],
        }
        path = f"/apis/autoscaling/v2/namespaces/{pool.name}/horizontalpodautoscalers"
        pool.api.must("POST", path, {"metadata": {"name": "scaled"}, "spec": autoscaler})
        pool.deploy("scaled")
        pool.deploy("recreate", strategy={"type": "Recreate"})
        pool.deploy("fixed", strategy={"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}})
        pool.deploy("disk", pod={"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]})
        pool.prepare_drain()
        reasons = {"scaled": "HorizontalPodAutoscaler", "recreate": "Recreate", "fixed": "maxSurge", "disk": "data"}
        for app, reason in reasons.items():
            self.assertEqual(pool.evict(*pool.pods(app))["code"], 201, app)
            self.assertIn("Stowage", pool.api.warnings)
            self.assertIn(reason, pool.await_event("NotHeld", app))
        self.assertEqual(pool.drain(), set(reasons))

    def test_a_surge_pod_that_crashes_is_removed_before_the_eviction(self):
        pool, pod = self.single_replica(starts_pods=False)
        drain = pool.start_drain()
        surge = pool.await_surge_pod("web")
        status = {"containerStatuses": [{"name": "main", "restartCount": 2}]}
        pool.api.must("PATCH", f"{pool.path}/pods/{surge.name}/status", {"status": status}, MERGE)
        self.assertIn("keeps crashing", pool.await_event("NotHeld", "web"))
        pool.let_pods_start(pool.new)
        pool.finish(drain)
        self.assertEqual([each.uid for each in pool.watch.evicted], [surge.uid, pod.uid])

    def test_the_only_good_pod_of_a_broken_rollout_gets_a_surge_pod(self):
        pool, _ = self.single_replica()
        broken = {"spec": {"template": {"spec": {"schedulingGates": [{"name": "example.test/never"}]}}}}
        pool.api.must("PATCH", f"/apis/apps/v1/namespaces/{pool.name}/deployments/web", broken, MERGE)
        wait_for("the rollout has its pod", lambda: len(pool.pods("web")) == 2)
        self.assertEqual(pool.start_drain().wait(), 0)
        self.cluster.k("rollout", "undo", "deployment/web", "-n", pool.name)
        self.assertEqual(pool.finish(), set())

    def test_an_eviction_from_an_open_node_is_not_held(self):
        pool, pod = self.single_replica(closed_by={})
        self.assertEqual(pool.evict(pod)["code"], 201)
        pool.finish()

    def test_an_eviction_from_an_unready_node_is_not_held(self):
        pool, pod = self.single_replica()
        pool.change_node(pool.old, metadata={"annotations": {"example.test/silent": ""}})
        pool.change_node(f"{pool.old}/status", status={"conditions": [{"type": "Ready", "status": "Unknown"}]})
        pool.await_caches()
        self.assertEqual(pool.evict(pod)["code"], 201)
        pool.finish()

    def test_spot_nodes_with_a_short_notice_hold_nothing(self):
        for labels in ({"cloud.google.com/gke-spot": "true"}, {"kubernetes.azure.com/scalesetpriority": "spot"}):
            pool, pod = self.single_replica(self.pool(node_labels=labels))
            self.assertEqual(pool.evict(pod)["code"], 201, labels)
            pool.finish()

    def test_the_deadline_on_other_spot_nodes_leaves_time_to_stop(self):
        pool, pod = self.single_replica(self.pool(node_labels={"karpenter.sh/capacity-type": "spot"}))
        deadline = deadline_of(pool.evict(pod))
        record = wait_for("the hold is recorded", lambda: annotation(pool.read(pod), EVICTION))
        self.assertEqual(deadline - seconds(record["heldSince"]), 120 - 30 - 20)
        self.assertEqual(pool.drain(), set())

    def test_a_surge_pod_on_the_next_drained_node_is_held_only_if_it_is_ready(self):
        pool, pod = self.single_replica(starts_pods=False)
        self.assertEqual(pool.evict(pod)["code"], 429)
        starting = pool.await_surge_pod("web")
        pool.change_node(pool.new, spec=CORDON)
        third = pool.add_node("third")
        pool.await_caches()
        self.assertEqual(pool.evict(starting)["code"], 201)
        wait_for("the next surge pod is ready", lambda: any(each.ready for each in pool.pods("web") if each != pod))
        self.assertEqual(pool.drain(), set())
        pool.change_node(third, spec=CORDON)
        pool.add_node("fourth")
        pool.await_caches()
        self.assertEqual(pool.finish(pool.start_drain(node=third)), set())

    def test_dry_runs_change_nothing(self):
        pool, pod = self.single_replica()
        before = pool.read(pod)
        self.assertEqual(pool.evict(pod, query="?dryRun=All")["code"], 201)
        pool.drain("--dry-run=server")
        pool.await_caches()
        self.assertEqual(pool.read(pod), before)

    def test_a_cordon_starts_no_pod_but_an_attempt_that_a_budget_refuses_does(self):
        pool = self.pool()
        pool.deploy("web", pod={"volumes": [{"name": "tmp", "emptyDir": {}}]})
        pool.deploy("bystander")
        for app in ("web", "bystander"):
            pool.add_blocking_budget(app)
        pool.prepare_drain()
        before = pool.read(*pool.pods("bystander"))
        self.assertEqual(pool.drain("--pod-selector=app=web", "--delete-emptydir-data"), set())
        self.assertIn("disruption budget", pool.drain_log())
        self.assertEqual(pool.read(*pool.pods("bystander")), before)

    def test_a_scale_to_zero_ends_a_held_pod(self):
        pool, pod = self.single_replica(starts_pods=False)
        self.assertEqual(pool.evict(pod)["code"], 429)
        pool.await_surge_pod("web")
        path = f"/apis/apps/v1/namespaces/{pool.name}/deployments/web"
        pool.api.must("PATCH", path, {"spec": {"replicas": 0}}, MERGE)
        pool.replicas["web"] = 0
        pool.await_settled()

    def test_forged_requests_start_one_surge_pod_until_the_uncordon(self):
        pool, pod = self.single_replica(starts_pods=False)
        webhook, before = self.cluster.webhook, pool.read(pod)["metadata"]
        for port in 10 * list(self.cluster.service.endpoints.values()):
            self.assertFalse(webhook.review(port, pool.name, pod.name)["allowed"])
            self.assertTrue(webhook.review(port, pool.name, "../unknown")["allowed"])
        surge = pool.await_surge_pod("web")
        pool.change_node(pool.old, spec={"unschedulable": None})
        self.assertEqual(pool.finish(), set())
        self.assertEqual([each.uid for each in pool.watch.evicted], [surge.uid])
        for field in ("annotations", "labels", "ownerReferences"):
            wait_for(
                f"the {field} are restored", lambda field=field: pool.read(pod)["metadata"][field] == before[field]
            )

    def test_malformed_and_oversized_requests_are_refused(self):
        webhook = self.cluster.webhook
        start = b'{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":'
        for port in self.cluster.service.endpoints.values():
            for body in (b"", b"{}", b"[]", b"\xff\x00", start + b"7}", start + b'{"uid":"a"', start + b"[" * 100_000):
                self.assertEqual(webhook.post(port, body)[0], 400, body[:100])
            self.assertEqual(webhook.post(port, b"", length=256 * 1024 + 1)[0], 413)
            self.assertTrue(webhook.review(port, "default", "unknown")["allowed"])

    def test_without_the_label_the_account_may_remove_a_record_but_not_write_one(self):
        pool = self.pool(opted_in=False)
        pool.deploy("web", pod={"schedulingGates": [{"name": "example.test/never"}]})
        (pod,) = wait_for("the pod exists", lambda: pool.pods("web"))
        account = f"--as=system:serviceaccount:{SYSTEM}:{ACCOUNTS['scheduler']}"
        record = json.dumps({"uid": pod.uid})
        with self.assertRaisesRegex(AssertionError, "may record evictions only in namespaces with the label"):
            self.cluster.k("annotate", "pod", pod.name, "-n", pool.name, f"{EVICTION}={record}", account)

        pool, pod = self.single_replica(starts_pods=False)
        self.assertEqual(pool.evict(pod)["code"], 429)
        pool.await_surge_pod("web")
        pool.api.must("PATCH", pool.path, {"metadata": {"labels": {"stowage.dev/rebalance": None}}}, MERGE)
        self.assertEqual(pool.finish(), set())
        pool.change_node(pool.old, spec={"unschedulable": None})
        wait_for("the leader removes the record", lambda: not annotation(pool.read(pod), EVICTION))


class LostCalls(WebhookCase):
    def test_one_lost_call_ends_no_hold_and_two_are_reported(self):
        cluster, (pool, pod) = self.cluster, self.single_replica(starts_pods=False)
        counted = sum(cluster.answers("held"))
        self.assertEqual(pool.evict(pod)["code"], 429)
        self.assertEqual(sum(cluster.answers("held")), counted + 1)
        pool.await_surge_pod("web")
        cluster.service.drops_next.release()
        self.assertEqual(pool.evict(pod)["code"], 429)

        self.addCleanup(cluster.service.endpoints.update, dict(cluster.service.endpoints))
        cluster.service.endpoints.clear()
        self.assertEqual(pool.evict(pod)["code"], 201)
        self.assertIn("did not reach", pool.await_event("NotHeld", "web"))
        self.assertEqual(cluster.metric('eviction_webhook_outages_total{cause="error"}', cluster.leader()), 1)


class LeaderChange(WebhookCase):
    def test_a_hold_keeps_its_deadline_and_its_surge_pod(self):
        pool, pod = self.single_replica(starts_pods=False)
        deadline = deadline_of(pool.evict(pod))
        surge = pool.await_surge_pod("web")
        self.cluster.end(self.cluster.leader())
        drain = pool.start_drain()
        self.cluster.leader()
        self.cluster.start_replicas()
        for port in self.cluster.service.endpoints.values():
            self.assertEqual(deadline_of(self.cluster.webhook.review(port, pool.name, pod.name)["status"]), deadline)
        self.assertTrue(annotation(pool.read(pod), RELEASED))
        pool.let_pods_start(pool.new)
        self.assertEqual(pool.finish(drain), set())
        self.assertEqual([each.uid for each in pool.pods("web")], [surge.uid])


if __name__ == "__main__":
    # On a busy machine, neither a hold nor the lease may expire.
    main(
        startFirst={"enabled": True, "holdTimeout": "10m"},
        leaderElection={"leaseDuration": "2m", "renewDeadline": "1m"},
    )
