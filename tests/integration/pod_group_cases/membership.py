"""Which pods belong to a group, and when the group is complete."""

from case import Case
from harness import MERGE

SAME = "all pods in a single pod group should have the same "
SAME_IN_HIERARCHY = "all pods in a pod group hierarchy should have the same "
GATE = [{"name": "example.test/hold"}]


class Membership(Case):
    def priority_error(self):
        return self.by_version(
            until_137=SAME + "priority as the pod group's priority, got 1000 and 0",
            since_138=SAME_IN_HIERARCHY
            + rf"""priority as the root pod group's priority, got 1000 \("g-."\) and 0 \("podgroup/{self.namespace}/g"\)""",
        )

    def test_01_members_need_the_priority_of_their_group(self):
        self.pods("g-0 g-1", priority="high")
        self.group("g", 2)
        self.pending("g-0 g-1", self.priority_error(), "SchedulerError")
        reason = self.by_version(until_137="SchedulerError", since_138="PodGroupError")
        self.group_says("g", f"False {reason}: {self.priority_error()}")

    def test_02_a_running_member_of_another_priority_blocks_the_others(self):
        self.pods("g-0", nodeName="a1", priority="high")
        self.pods("g-1")
        self.group("g", 2)
        self.pending("g-1", self.priority_error(), "SchedulerError")

    def test_02_a_running_member_of_another_scheduler_blocks_the_others(self):
        self.pods("g-0", nodeName="a1", schedulerName="other")
        self.pods("g-1")
        self.group("g", 2)
        message = self.by_version(
            until_137=SAME + '.spec.schedulerName set, got: "other" and "tested"',
            since_138=SAME_IN_HIERARCHY + r'.spec.schedulerName set, got: "other" \("g-0"\) and "tested" \("g-1"\)',
        )
        self.pending("g-1", message, "SchedulerError")

    def test_03_running_members_count(self):
        self.pods("g-0 g-1 g-2")
        self.group("g", 3)
        self.bound("g-0 g-1 g-2")
        self.delete("g-2")
        self.pods("g-3")
        self.bound("g-3")

    def test_04_finished_members_do_not_count(self):
        self.pods("g-0 g-1 g-2")
        self.group("g", 3)
        self.bound("g-0 g-1 g-2")
        self.patch("pods/g-0/status", status={"phase": "Succeeded"})
        self.delete("g-2")
        self.pods("g-3")
        self.incomplete("g-3")
        self.set_min_count("g", 2)
        self.bound("g-3")

    def test_04_terminating_members(self):
        self.pods("g-0", nodeName="a1", terminationGracePeriodSeconds=600)
        self.api.must("DELETE", self.path("pods/g-0"))
        self.pods("g-1")
        self.group("g", 2)
        self.differs("Terminating pods do not count", kube=self.bound, stowage=self.incomplete)("g-1")

    def test_09_one_gated_member_holds_all(self):
        self.pods("g-0 g-1")
        self.pods("g-2", schedulingGates=GATE)
        self.group("g", 2)
        self.incomplete("g-0 g-1")
        self.patch("pods/g-2", spec={"schedulingGates": None})
        self.bound("g-0 g-1 g-2")

    def test_10_a_gated_member_holds_a_group_that_is_already_queued(self):
        self.pods("blocker", nodeName="a1")
        self.pods("g-0 g-1", among="a1 a2")
        self.group("g", 2)
        self.pending("g-0 g-1")
        self.pods("g-2", schedulingGates=GATE)
        self.incomplete("g-0 g-1")
        self.delete("blocker")
        self.incomplete("g-0 g-1")
        self.patch("pods/g-2", spec={"schedulingGates": None})
        self.bound("g-0 g-1 g-2")

    def test_11_members_that_arrive_during_attempts_are_neither_lost_nor_placed_alone(self):
        members = " ".join(f"g-{number}" for number in range(16))
        self.pods("blocker", nodeName="a1", cores=3.75)
        self.group("g", 2)
        self.pods(members, cores=0.25, among="a1")
        self.pending(members)
        self.delete("blocker")
        later = " ".join(f"g-{number}" for number in range(16, 32))
        self.pods(later, cores=0.25, among="a2")
        self.bound(f"{members} {later}")

    def test_12_the_group_comes_after_its_pods(self):
        self.pods("g-0 g-1")
        self.incomplete("g-0 g-1")
        self.group("g", 2)
        self.bound("g-0 g-1")

    def test_12_the_pods_come_after_their_group(self):
        self.group("g", 2)
        self.pods("g-0")
        self.incomplete("g-0")
        self.pods("g-1")
        self.bound("g-0 g-1")

    def test_13_a_recreated_group_has_the_same_pods(self):
        self.pods("g-0 g-1 g-2", among="a1 a2")
        self.group("g", 3)
        self.group_says("g", "False Unschedulable: .*")
        self.patch("podgroups/g", metadata={"finalizers": None})
        self.api.must("DELETE", self.path("podgroups/g"))
        self.incomplete("g-0 g-1 g-2")
        self.group("g", 2)
        self.bound("g-0 g-1")
        self.scheduled_in_part("g")

    def test_14_a_terminating_group_still_counts(self):
        self.group("g", 2)
        self.assertIn("deletionTimestamp", self.api.must("DELETE", self.path("podgroups/g"))["metadata"])
        self.pods("g-0")
        self.incomplete("g-0")
        self.pods("g-1")
        self.bound("g-0 g-1")

    def test_15_a_changed_minimum_applies_to_waiting_members(self):
        self.pods("g-0 g-1 g-2", among="a1 a2")
        self.group("g", 4)
        self.set_min_count("g", 5)
        self.incomplete("g-0 g-1 g-2")
        self.set_min_count("g", 3)
        self.group_says("g", f"False Unschedulable: {self.too_few(3, placed=2, untried=0)}.*")
        self.set_min_count("g", 2)
        self.bound("g-0 g-1")

    def test_16_one_name_in_two_namespaces_is_two_groups(self):
        first = self.namespace
        self.pods("g-0")
        self.group("g", 2)
        self.enter_new_namespace()
        self.pods("g-1 g-2")
        self.group("g", 2)
        self.bound("g-1 g-2")
        self.namespace = first
        self.incomplete("g-0")

    def test_36_a_pod_cannot_join_later(self):
        self.group("g", 2)
        self.pods("single", schedulingGates=GATE)
        status, _ = self.api(
            "PATCH", self.path("pods/single"), {"spec": {"schedulingGroup": {"podGroupName": "g"}}}, MERGE
        )
        self.assertEqual(status, 422)
        self.patch("pods/single", spec={"schedulingGates": None})
        self.bound("single")
