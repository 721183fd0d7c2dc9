#!/usr/bin/env python3
"""Gangs on a real API server, with the real Job and volume controllers, and the chart's CRDs, policy and permissions.

tests/integration/pod_groups/pod_groups_test.py BUILD [unittest's arguments]
"""

import datetime
import json
import pathlib
import sys
import unittest

import frameworks
from frameworks import PLUGINS, VOLCANO, members, pod_group
from gang_cluster import (
    HOSTNAME,
    MERGE,
    OURS,
    RELEASE,
    SERVES_POD_GROUPS,
    GangCluster,
    Team,
    condition,
    example,
    pod,
    wait_for,
)

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
DEFINITIONS = ("podgroups.scheduling.volcano.sh", "podgroups.scheduling.x-k8s.io")
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
DEFAULT = "default-scheduler"
TWO_FIT = r"minCount \(3\) cannot be satisfied: 2 scheduled"
THREE = {"labels": {"stowage.dev/pod-group": "three"}, "annotations": {"stowage.dev/min-count": "3"}}
WORKERS = ["worker"] * 3


class PodGroups(unittest.TestCase):
    """The tests share the control plane, and each leaves the release as it was."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = GangCluster(BUILD)
        cls.addClassCleanup(cls.cluster.close)
        cls.api = cls.cluster.api
        cls.install()
        # The policy routes while a replica is ready.
        labels = cls.api.must("GET", f"/apis/apps/v1/namespaces/stowage-system/deployments/{OURS}")["spec"]["selector"][
            "matchLabels"
        ]
        pods = "/api/v1/namespaces/stowage-system/pods"
        cls.api.must("POST", pods, pod("replica", {"labels": labels}, DEFAULT))
        cls.api.must(
            "PATCH", f"{pods}/replica/status", {"status": {"conditions": [{"type": "Ready", "status": "True"}]}}, MERGE
        )

    @classmethod
    def install(cls):
        cls.cluster.install()
        for name in DEFINITIONS:
            cls.cluster.await_definition(name)

    def setUp(self):
        self.cluster.start_scheduler()
        self.addCleanup(self.cluster.print_logs)

    def routed_team(self, name, nodes):
        team = Team(self.cluster, name, nodes, routed=True)
        team.wait(
            "pods are routed",
            lambda: team.scheduler_of(members(pod_group(PLUGINS, "probe"), WORKERS, DEFAULT)[0]) == OURS,
        )
        return team

    def test_jobs_of_six_frameworks_start_only_when_all_pods_fit(self):
        jobs = {Team(self.cluster, name, 2): job for name, job in frameworks.jobs().items()}
        for team, job in jobs.items():
            if job.group_comes_last:
                team.create(job.pods[0], job.group, *job.pods[1:])
                continue
            team.create(job.group)
            if job.waits_for_phase:
                team.await_phase(job.group, "Inqueue")
            team.create(*job.pods)
        for team, job in jobs.items():
            team.await_waiting(len(job.pods), "minResources cannot be satisfied" if job.later else TWO_FIT)
            if job.group["apiVersion"] == VOLCANO:
                team.await_phase(job.group, "Inqueue")
            team.add_node()
        for team, job in jobs.items():
            team.await_bound(len(job.pods))
            team.create(*job.later)
        for team, job in jobs.items():
            team.await_bound(3)
            if job.group["apiVersion"] == VOLCANO:
                team.await_phase(job.group, "Running")
            self.assertEqual(team.get(job.group)["spec"], team.own(job.group["spec"]))

    def test_only_a_profile_called_volcano_writes_the_phase(self):
        self.cluster.start_scheduler([{"schedulerName": OURS}])
        team, group = Team(self.cluster, "phase", 3), pod_group(VOLCANO, "job")
        team.create(group, *members(group, WORKERS))
        team.await_bound(3)
        self.cluster.end("scheduler")
        self.assertNotIn("status", team.get(group))
        self.cluster.start_scheduler()
        team.await_phase(group, "Running")

    def test_two_jobs_of_the_guide_run_one_after_the_other(self):
        team, job = Team(self.cluster, "jobs", 5), example("gangs.md", "Job")
        team.create(job, job | {"metadata": {"name": "other"}})
        team.await_bound(3)
        team.await_waiting(3, TWO_FIT, bound=3)
        for name in team.bound():
            team.patch(pod(name), {"status": {"phase": "Succeeded"}}, "/status")
        team.await_bound(6)

    def test_the_short_last_wave_of_a_job_starts_together_even_with_a_new_scheduler(self):
        team, job = Team(self.cluster, "waves", 3), example("gangs.md", "Job")
        job["spec"]["completions"] = 5
        team.create(job)
        team.await_bound(3)
        self.cluster.end("scheduler")
        self.cluster.k("cordon", *team.nodes[1:])
        for name in team.bound():
            team.patch(pod(name), {"status": {"phase": "Succeeded"}}, "/status")
        team.wait("the last wave exists", lambda: len(team.items()) == 5)
        self.cluster.start_scheduler()
        team.await_waiting(2, r"minCount \(2\) cannot be satisfied: 1 scheduled", bound=3)
        team.add_node()
        team.await_bound(5)

    def fail_pod(self, team, name):
        team.patch(pod(name), {"status": {"phase": "Failed"}}, "/status")

    def test_the_node_of_a_failed_member_waits_for_its_replacement(self):
        team = Team(self.cluster, "replaced", 3)
        team.create(example("gangs.md", "Job"))
        team.await_bound(3)
        team.create(pod("rival"))
        team.await_waiting(1, "Insufficient", bound=3)
        self.fail_pod(team, min(team.bound()))
        team.wait(
            "the rival knows why",
            lambda: (
                "Room is held for gang replaced/train" in condition(team.get(pod("rival")), "PodScheduled")["message"]
            ),
        )
        team.await_bound(4)
        self.assertNotIn("rival", team.bound())

    def test_a_gang_that_may_starve_names_the_option_that_holds_room_for_it(self):
        team = Team(self.cluster, "starving", 3)
        team.create(pod("small"))
        team.await_bound(1)
        team.create(*(pod(name, THREE) for name in "abc"))
        team.await_waiting(3, TWO_FIT, bound=1)
        # A new scheduler reads from the pods' conditions how long they have waited.
        self.cluster.end("scheduler")
        since = datetime.datetime.now(datetime.UTC) - datetime.timedelta(minutes=11)
        for name in "abc":
            waits = condition(team.get(pod(name)), "PodScheduled") | {
                "lastTransitionTime": since.strftime("%Y-%m-%dT%H:%M:%SZ")
            }
            team.patch(pod(name), {"status": {"conditions": [waits]}}, "/status")
        self.cluster.start_scheduler()
        team.wait(
            "an event names the option",
            lambda: any(
                each["reason"] == "PodGroupMayStarve" and "gangs.holdForFirstAfter" in each["message"]
                for each in team.items("events")
            ),
        )
        team.create(pod("rival"))
        team.await_bound(2)

        self.cluster.end("scheduler")
        self.cluster.k("delete", "events", "--all", "-n", team.name)
        self.cluster.start_scheduler(gangs={"holdForFirstAfter": "5m"})
        team.wait(
            "the gang was tried", lambda: any(each["reason"] == "FailedScheduling" for each in team.items("events"))
        )
        team.create(pod("late"))
        team.await_waiting(1, "Room is held for gang starving/three", bound=2)
        for name in ("small", "rival"):
            team.patch(pod(name), {"status": {"phase": "Succeeded"}}, "/status")
        team.await_bound(5)
        self.assertNotIn("late", team.bound())

    def test_a_gang_that_stays_below_its_minimum_is_evicted_if_the_option_says_so(self):
        self.cluster.start_scheduler(gangs={"evictBelowMinimumAfter": "1s"})
        team = Team(self.cluster, "evicted", 3)
        team.create(*(pod(name, THREE) for name in "abc"))
        team.await_bound(3)
        self.cluster.k("cordon", team.bound()["c"])
        self.cluster.k("delete", "pod", "c", "-n", team.name, "--force")
        team.create(pod("d", THREE))
        team.wait(
            "the others terminate",
            lambda: (
                [each["metadata"]["name"] for each in team.items() if "deletionTimestamp" in each["metadata"]]
                == ["a", "b"]
            ),
        )
        self.assertIn("evictBelowMinimumAfter", condition(team.get(pod("a")), "DisruptionTarget")["message"])
        team.wait(
            "events tell the story",
            lambda: {"PodGroupBelowMinimum", "PodGroupEvicted"} <= {each["reason"] for each in team.items("events")},
        )
        self.assertNotIn("d", team.bound())

    def test_an_indexed_job_does_not_wait_for_an_index_that_has_failed_for_good(self):
        team, job = Team(self.cluster, "indexed", 3), example("gangs.md", "Job")
        job["spec"] |= {
            "completionMode": "Indexed",
            "backoffLimitPerIndex": 1,
            "podFailurePolicy": {"rules": [{"action": "FailIndex", "onPodConditions": [{"type": "Hopeless"}]}]},
        }
        team.create(job)
        team.await_bound(3)
        first = sorted(team.bound())
        team.patch(pod(first[0]), {"status": {"conditions": [{"type": "Hopeless", "status": "True"}]}}, "/status")
        for name in first:
            self.fail_pod(team, name)
        team.await_bound(5)

    def test_a_quota_for_one_and_a_half_gangs_admits_one_after_the_other(self):
        team, first, second = Team(self.cluster, "quota", 6), pod_group(VOLCANO, "first"), pod_group(VOLCANO, "second")
        quota = {
            "apiVersion": "v1",
            "kind": "ResourceQuota",
            "metadata": {"name": "team"},
            "spec": {"hard": {"pods": "4"}},
        }
        team.create(quota)
        team.wait("the quota counts", lambda: "used" in team.get(quota)["status"])
        team.create(first, second)
        team.await_phase(first, "Inqueue")
        team.await_phase(second, "Pending")
        self.assertIn(
            "ResourceQuota team has no capacity for 3 more of pods",
            condition(team.get(second), "Unschedulable")["message"],
        )
        team.create(*members(first, WORKERS))
        team.await_bound(3)
        self.assertEqual(team.get(second)["status"]["phase"], "Pending")
        for name in team.bound():
            team.patch(pod(name), {"status": {"phase": "Succeeded"}}, "/status")
        team.await_phase(second, "Inqueue")
        self.assertNotIn("conditions", team.get(second)["status"])

    def test_a_job_waits_for_a_rack_that_takes_all_its_pods(self):
        team, job = Team(self.cluster, "racks"), example("gangs.md", "Job")
        job["spec"]["template"]["metadata"]["annotations"]["stowage.dev/topology-key"] = "rack"
        for rack in "aabb":
            team.add_node({"rack": rack})
        team.create(job)
        team.await_waiting(3, "pod group is unschedulable")
        team.add_node({"rack": "b"})
        team.await_bound(3)
        self.assertCountEqual(team.bound().values(), team.nodes[2:])

    def test_a_gang_that_is_routed_in_part_follows_the_other_scheduler(self):
        team = self.routed_team("split", 3)
        opted_out = THREE | {"labels": THREE["labels"] | {"stowage.dev/schedule": "false"}}
        team.create(pod("other", opted_out, DEFAULT), pod("a", THREE, DEFAULT), pod("b", THREE, DEFAULT))
        team.await_waiting(2, "should have the same .spec.schedulerName", "SchedulerError")
        self.assertEqual(self.bind(team, "other"), 201)
        team.await_bound(3)

    def bind(self, team, name, query=""):
        binding = {"metadata": {"name": name}, "target": {"name": team.nodes[0]}}
        return self.api("POST", f"/api/v1/namespaces/{team.name}/pods/{name}/binding{query}", binding)[0]

    if SERVES_POD_GROUPS:

        def test_kubernetes_pod_group_is_routed_and_gets_its_condition(self):
            team, group = self.routed_team("kubernetes", 2), example("gangs.md", "PodGroup")

            def status():
                found = condition(team.get(group), "PodGroupInitiallyScheduled")
                return found.get("status"), found.get("reason")

            team.create(group, *(pod(name, None, DEFAULT, schedulingGroup={"podGroupName": "train"}) for name in "abc"))
            team.await_waiting(3, TWO_FIT)
            team.wait("the group says so", lambda: status() == ("False", "Unschedulable"))
            team.add_node()
            team.await_bound(3)
            team.wait("the group is scheduled", lambda: status() == ("True", "Scheduled"))

    def claims(self, team, provisioner):
        self.api.must(
            "POST",
            "/apis/storage.k8s.io/v1/storageclasses",
            {"metadata": {"name": team.name}, "provisioner": provisioner, "volumeBindingMode": "WaitForFirstConsumer"},
        )
        spec = {
            "storageClassName": team.name,
            "accessModes": ["ReadWriteOnce"],
            "resources": {"requests": {"storage": "1Gi"}},
        }
        claims = [
            {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": name}, "spec": spec}
            for name in "abc"
        ]
        team.create(
            *claims,
            *(
                pod(name, THREE, volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": name}}])
                for name in "abc"
            ),
        )
        return claims

    def add_volume(self, team, nodes, **spec):
        term = {"matchExpressions": [{"key": HOSTNAME, "operator": "In", "values": nodes}]}
        return self.api.must(
            "POST",
            "/api/v1/persistentvolumes",
            {
                "metadata": {"generateName": team.name},
                "spec": {
                    "storageClassName": team.name,
                    "accessModes": ["ReadWriteOnce"],
                    "capacity": {"storage": "1Gi"},
                    "local": {"path": "/data"},
                    "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}},
                    **spec,
                },
            },
        )["metadata"]["name"]

    def test_no_volume_is_claimed_until_each_member_has_its_own(self):
        team = Team(self.cluster, "static", 3)
        volumes = [self.add_volume(team, team.nodes) for _ in range(2)]
        claims = self.claims(team, "kubernetes.io/no-provisioner")
        team.await_waiting(3, TWO_FIT)
        for name in volumes:
            self.assertNotIn("claimRef", self.api.must("GET", f"/api/v1/persistentvolumes/{name}")["spec"])
        volumes.append(self.add_volume(team, team.nodes))
        team.await_bound(3)
        self.assertCountEqual([team.get(claim)["spec"]["volumeName"] for claim in claims], volumes)

    def test_no_member_is_bound_until_the_last_volume_is_provisioned(self):
        team, selected = Team(self.cluster, "dynamic", 4), {}

        def provision(claim):
            key = "volume.kubernetes.io/selected-node"
            team.wait("the claim has a node", lambda: key in team.get(claim)["metadata"].get("annotations", {}))
            meta = team.get(claim)["metadata"]
            selected[meta["name"]] = meta["annotations"][key]
            self.add_volume(
                team,
                [meta["annotations"][key]],
                claimRef={field: meta[field] for field in ("namespace", "name", "uid")},
            )
            team.wait("the claim is bound", lambda: team.get(claim)["status"]["phase"] == "Bound")

        first, second, last = self.claims(team, "example.test/disks")
        provision(first)
        provision(second)
        # Once the scheduler has bound a later pod, it has had its turn to bind these two members.
        team.create(pod("later"))
        team.wait("the later pod is bound", lambda: "later" in team.bound())
        self.assertEqual(list(team.bound()), ["later"])
        provision(last)
        team.await_bound(4)
        self.assertLess(selected.items(), team.bound().items())

    def test_after_a_crash_between_two_binds_the_last_member_goes_first(self):
        team = Team(self.cluster, "crash", 3)
        rule = {
            "apiGroups": [""],
            "apiVersions": ["v1"],
            "operations": ["CREATE"],
            "resources": ["pods/binding"],
            "resourceNames": ["last"],
        }
        self.api.must(
            "POST",
            f"{ADMISSION}/validatingadmissionpolicies",
            {
                "metadata": {"name": "last"},
                "spec": {"matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": "false"}]},
            },
        )
        self.api.must(
            "POST",
            f"{ADMISSION}/validatingadmissionpolicybindings",
            {"metadata": {"name": "last"}, "spec": {"policyName": "last", "validationActions": ["Deny"]}},
        )
        rival, last = pod("an-older-pod", schedulingGates=[{"name": "wait"}]), pod("last", THREE)
        team.create(rival, last)
        team.wait("the policy stops the last bind", lambda: self.bind(team, "last", "?dryRun=All") == 422)
        team.create(pod("b", THREE), pod("c", THREE))
        team.await_bound(2)
        team.wait(
            "an event reports it",
            lambda: any(each["reason"] == "PodGroupBelowMinimum" for each in team.items("events")),
        )
        self.cluster.processes["scheduler"].kill()
        self.cluster.end("scheduler")

        self.api.must("DELETE", f"{ADMISSION}/validatingadmissionpolicybindings/last")
        team.wait("the policy is gone", lambda: self.bind(team, "last", "?dryRun=All") == 201)
        # A scheduler that dies before the bind leaves no nomination.
        team.patch(last, {"status": {"nominatedNodeName": None, "conditions": None}}, "/status")
        team.patch(rival, {"spec": {"schedulingGates": None}})
        self.cluster.start_scheduler()
        team.await_bound(3)
        self.assertCountEqual(team.bound(), ["b", "c", "last"])

    def test_a_crd_and_permissions_that_come_later_need_no_restart(self):
        cluster = self.cluster
        absent, forbidden, plain = (
            Team(cluster, "absent", 3),
            Team(cluster, "forbidden", 3),
            self.routed_team("plain", 3),
        )
        of_plugins, of_volcano = pod_group(PLUGINS, "job"), pod_group(VOLCANO, "job")
        cluster.install("--set=scheduler.podGroups.enabled=false")
        try:
            cluster.k("delete", "crd", DEFINITIONS[1])
            wait_for(
                "the permission is gone",
                lambda: (
                    cluster.k(
                        "auth",
                        "can-i",
                        "list",
                        DEFINITIONS[0],
                        f"--as=system:serviceaccount:stowage-system:{OURS}",
                        check=False,
                    )
                    == "no"
                ),
            )
            cluster.start_scheduler()
            absent.create(*members(of_plugins, WORKERS))
            forbidden.create(of_volcano, *members(of_volcano, WORKERS))
            plain.wait(
                "members of PodGroups are not routed",
                lambda: plain.scheduler_of(members(of_volcano, WORKERS, DEFAULT)[0]) == DEFAULT,
            )
            plain.create(*(pod(name, THREE, DEFAULT) for name in "abc"))
            plain.await_bound(3)
            absent.await_waiting(3, "does not serve.*scheduler.podGroups.installCRDs")
            forbidden.await_waiting(3, "forbidden.*scheduler.podGroups.enabled")
        finally:
            self.install()
        absent.create(of_plugins)
        absent.await_bound(3)
        forbidden.await_bound(3)

    def test_the_crds_outlive_their_release_and_no_other_release_takes_them(self):
        self.cluster.h("uninstall", *RELEASE)
        self.addCleanup(self.install)
        kept = json.loads(self.cluster.k("get", "crd", *DEFINITIONS, "-o", "json"))["items"]
        self.assertEqual([each["metadata"].get("deletionTimestamp") for each in kept], [None, None])
        self.assertIn(
            "set scheduler.podGroups.installCRDs.schedulerPlugins=false",
            self.cluster.install("--namespace=other", check=False).stderr,
        )


if __name__ == "__main__":
    unittest.main(buffer=True)
