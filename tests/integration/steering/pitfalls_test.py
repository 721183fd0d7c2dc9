#!/usr/bin/env python3
"""Checks that a steered StatefulSet is never worse off than a plain one, on the real controller of K8S.

tests/integration/steering/pitfalls_test.py BUILD
"""

import contextlib
import json
import pathlib
import sys
import tempfile
import unittest

import played_database
from releases import HELD, Release, open_steering_cluster, policies

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
MEMBERS = ["db-0", "db-1", "db-2"]
BROKEN = "--set=image=example.test/db:broken"
WAIT = ("--wait", "--timeout=300s")


class Pitfalls(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        images = played_database.images(pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())))
        stack = cls.enterClassContext(contextlib.ExitStack())
        cls.cluster = open_steering_cluster(stack, BUILD, images, ("helm", "helm4"))

    def adopted(self, *flags: str, helm: str = "helm") -> Release:
        release = Release(self.cluster, "plain", "db", *flags, helm=helm)
        self.addCleanup(
            self.cluster.kubectl, "delete", "namespace", release.namespace, "--ignore-not-found", "--wait=false"
        )
        release.steer(self.enterContext(played_database.Database(release)).hooks())
        release.await_condition("Ready", "AllReady")
        return release

    def assert_updated_once(self, release: Release) -> None:
        """The command that has waited must not have returned early."""
        self.assertCountEqual(release.take_stopped(), MEMBERS)
        self.assertEqual((release.overlaps, release.stopped_leaders), ([], []))
        release.await_rollout()

    def check_commands(self, helm: str, atomic: str, *flags: str) -> None:
        release = self.adopted(*flags, helm=helm)
        release.upgrade("--set=note=second", *WAIT)
        self.assert_updated_once(release)
        release.helm("rollback", "db", *WAIT)
        self.assert_updated_once(release)
        self.assertNotEqual(release.upgrade(BROKEN, atomic, "--timeout=25s", check=False), 0)
        release.await_rollout()
        first, second = release.take_stopped()
        self.assertEqual(first, second)
        release.kubectl("rollout", "restart", "statefulset/db")
        release.kubectl("rollout", "status", "statefulset/db", "--timeout=300s")
        self.assert_updated_once(release)
        release.helm("uninstall", "db")
        release.await_that("all pods are gone", lambda: not self.cluster.pods(release.namespace))
        release.await_condition("Ready", "StatefulSetNotFound")

    def test_the_commands_of_helm_3_work(self) -> None:
        self.check_commands("helm", "--atomic", "--set=maxUnavailable=1")

    def test_the_commands_of_helm_4_work(self) -> None:
        self.check_commands("helm4", "--rollback-on-failure", "--set=policy=OrderedReady")

    def test_a_member_that_is_lost_beside_a_broken_one_returns_at_the_old_revision(self) -> None:
        """With Parallel, Kubernetes 1.37 itself deletes such a pod while it starts."""
        release = self.adopted("--set=policy=OrderedReady")
        release.upgrade(BROKEN)
        release.await_reason("db-1 is not ready")
        release.await_that("the partition is gone", lambda: "partition" not in str(release.statefulset()["spec"]))
        release.kubectl("delete", "pod", "db-0")
        release.await_that("db-0 is back", lambda: release.serving() == ["db-0", "db-2"])

        release.kubectl("delete", "statefulgroup", "db", "--wait=false")
        release.await_reason("terminationOrder")
        release.helm("rollback", "db", *WAIT)
        release.kubectl("wait", "--for=delete", "statefulgroup/db", "--timeout=300s")
        self.assertEqual(release.take_stopped(), ["db-1", "db-0", "db-1"])

    def test_a_set_that_can_spare_no_member_updates_itself(self) -> None:
        for flag in ("--set=replicas=1", "--set=replicas=2", "--set=maxUnavailable=0"):
            with self.subTest(flag):
                release = Release(self.cluster, "plain", "db", flag)
                release.steer()
                release.await_condition("Steering", "CannotSpareMember")
                release.upgrade("--set=note=second", *WAIT)
                release.await_rollout()
                self.assertEqual(release.labelled(HELD), {})
                self.assertNotIn("db-0", release.kubectl("get", "pdb"))

    def test_scaling_recreation_and_the_deletion_of_the_namespace_end(self) -> None:
        release = self.adopted("--set=replicas=5", "--set=policy=OrderedReady")
        release.upgrade("--set=replicas=3", "--set=note=second", *WAIT)
        release.await_rollout()
        self.assertEqual(release.take_stopped(), ["db-4", "db-3", "db-1", "db-0", "db-2"])
        release.kubectl("delete", "statefulset", "db", "--cascade=orphan")
        status = release.plugin("status", "db")
        self.assertIn("db-2", status)
        self.assertNotIn("not wanted", status)
        release.upgrade("--set=note=third", *WAIT)
        self.assert_updated_once(release)
        self.cluster.kubectl("delete", "namespace", release.namespace, "--timeout=300s")

    def test_without_the_operator_updates_wait_and_lost_pods_return(self) -> None:
        release = self.adopted()
        self.cluster.kill_operator()
        self.addCleanup(self.cluster.start_operator)
        release.upgrade("--set=note=second")
        advice = f"kubectl label pod db-2 -n {release.namespace} {HELD}-"
        release.await_that("the refusal is shown", lambda: advice in release.kubectl("get", "events"))
        release.kubectl("delete", "pod", "db-0")
        release.await_that("db-0 is back", lambda: release.serving() == MEMBERS)
        self.assertEqual(release.take_stopped(), ["db-0"])
        self.cluster.kubectl(*advice.split()[1:])
        release.await_that("db-2 is updated", lambda: release.stopped == ["db-2"])

    def test_without_the_policy_the_group_says_so_and_the_set_updates_itself(self) -> None:
        release = self.adopted()
        hold = next(one["metadata"]["name"] for one in policies() if one["metadata"]["name"].endswith("-hold"))
        self.cluster.kubectl("delete", "validatingadmissionpolicybinding", hold)
        self.addCleanup(self.cluster.apply, "default", policies())
        release.await_condition("Ready", "HoldMissing")
        release.upgrade("--set=note=second", *WAIT)
        release.await_rollout()
        self.assertEqual(release.take_stopped(), ["db-2", "db-1", "db-0"])

    def test_the_operator_may_change_only_the_partition(self) -> None:
        release = Release(self.cluster, "plain", "db")
        operator = "--as=system:serviceaccount:stowage-system:stowage-operator"

        def patch(changes: dict) -> None:
            release.kubectl("patch", "statefulset/db", operator, "--type=merge", "-p", json.dumps(changes))

        patch({"spec": {"updateStrategy": {"rollingUpdate": {"partition": 0}}}})
        for changes in (
            {"spec": {"replicas": 1}},
            {"spec": {"minReadySeconds": 1}},
            {"spec": {"template": {"metadata": {"annotations": {"note": "x"}}}}},
            {"spec": {"updateStrategy": {"rollingUpdate": {"partition": 1}}}},
            {"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": None}}},
            {"metadata": {"labels": {"a": "b"}}},
        ):
            with self.subTest(changes), self.assertRaisesRegex(AssertionError, "may change only the partition"):
                patch(changes)
        patch({"spec": {"updateStrategy": {"rollingUpdate": None}}})


if __name__ == "__main__":
    unittest.main()
