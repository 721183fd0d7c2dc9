"""Preemption by groups and of groups. Pods without a priority class have priority 0."""

from case import Case


class Preemption(Case):
    def start_victims_that_go_together(self):
        """The scheduler places them itself, so it knows their PodGroup."""
        self.pods("v-0", among="a1")
        self.pods("v-1", among="a2")
        self.group("v", 2, disruptionMode={"all": {}})
        self.bound("v-0 v-1")

    def allow_one_disruption(self):
        self.create("poddisruptionbudgets", "v", {"maxUnavailable": 1, "selector": {"matchLabels": {"app": "v"}}})
        self.patch(
            "poddisruptionbudgets/v/status",
            status={
                "observedGeneration": 1,
                "disruptionsAllowed": 1,
                "currentHealthy": 2,
                "desiredHealthy": 1,
                "expectedPods": 2,
            },
        )

    def test_07_a_member_beyond_the_minimum_preempts_while_the_others_run(self):
        self.pods("victim", nodeName="a2", terminationGracePeriodSeconds=600)
        self.pods("g-0 g-1", among="a1 a2", priority="high")
        self.group("g", 1, priority="high")
        self.assertEqual(self.bound("g-0"), ["a1"])
        self.until("the preemption", lambda: self.events("Preempted") and self.nominations("g-1") == ["a2"])
        self.delete("victim")
        self.bound("g-1")

    def test_26_no_pod_is_evicted_unless_the_minimum_then_fits(self):
        self.pods("low", nodeName="a1")
        self.pods("equal", nodeName="a2", priority="high")
        self.pods("g-0 g-1", among="a1 a2", priority="high")
        self.group("g", 2, priority="high")
        self.pending("g-0 g-1")
        self.spared("low equal")
        self.delete("equal")
        self.bound("g-0 g-1")
        self.evicted("low")

    def test_26_choice_of_victims(self):
        self.pods("low", nodeName="a1")
        self.pods("mid", nodeName="a2", priority="mid")
        self.pods("g-0 g-1", cores=2, among="a1 a2", prefers="a2", priority="high")
        self.group("g", 2, priority="high")
        self.bound("g-0 g-1")
        upstream = self.by_version(until_137=("mid", "low"), since_138=("low", "mid"))
        victim, other = self.differs("chooses victims member by member", kube=upstream, stowage=("low", "mid"))
        self.evicted(victim, spared=other)

    def test_27_equal_groups_neither_preempt_nor_block_each_other(self):
        self.group("g", 3, priority="mid")
        self.group("h", 3, priority="mid")
        self.pods("g-0 h-0 g-1 h-1 g-2 h-2", among="a1 a2 b1 b2", priority="mid")
        groups = {"g-0 g-1 g-2", "h-0 h-1 h-2"}
        (first,) = self.until("one group runs", lambda: [members for members in groups if all(self.nodes(members))])
        (second,) = groups - {first}
        self.pending_for_lack_of_cpu(second)
        self.spared(first)
        self.delete(first)
        self.bound(second)

    def test_28_a_single_pod_counts_and_evicts_a_whole_group(self):
        self.start_victims_that_go_together()
        self.pods("single", nodeName="b1")
        # Among equal numbers of victims, the oldest pod would stay.
        self.patch("pods/single/status", status={"startTime": "2020-01-01T00:00:00Z"})
        self.pods("first", among="a1 b1", priority="high")
        self.assertEqual(self.bound("first"), ["b1"])
        self.evicted("single", spared="v-0 v-1")
        self.pods("second", among="a1", priority="high")
        self.bound("second")
        self.evicted("v-0 v-1")

    def test_29_a_budget_counts_each_pod_of_a_group(self):
        self.allow_one_disruption()
        self.start_victims_that_go_together()
        self.pods("single", nodeName="b1", priority="mid")
        self.pods("first", among="a1 b1", priority="high")
        self.assertEqual(self.bound("first"), ["b1"])
        self.evicted("single", spared="v-0 v-1")
        self.pods("second", among="a1", priority="high")
        self.evicted("v-0 v-1")

    def test_29_a_group_could_start_only_by_violating_a_budget(self):
        self.allow_one_disruption()
        self.start_victims_that_go_together()
        self.pods("g-0 g-1", cores=2, among="a1", priority="high")
        self.group("g", 2, priority="high")
        if self.deviates("never violates a PodDisruptionBudget"):
            self.pending("g-0 g-1", ".*pod group preemption: .*")
            self.spared("v-0 v-1")
            self.patch("poddisruptionbudgets/v/status", status={"disruptionsAllowed": 2})
        self.bound("g-0 g-1")
        self.evicted("v-0 v-1")

    def test_30_the_event_of_a_victim(self):
        self.pods("victim", nodeName="a1", terminationGracePeriodSeconds=600)
        self.pods("g-0", among="a1", priority="high")
        self.pods("g-1", among="a2", priority="high")
        group = self.group("g", 2, priority="high")
        (member,) = self.each("g-0")
        self.assertEqual(
            set(self.until("the event", lambda: self.events("Preempted"))),
            {
                self.differs(
                    "names a member and its node",
                    kube=f"Preempted by podgroup {group['metadata']['uid']} on node cluster",
                    stowage=f"Preempted by pod {member['metadata']['uid']} on node a1",
                )
            },
        )
        self.until("all members are nominated", lambda: self.nominations("g-0 g-1") == ["a1", "a2"])
        self.unbound("g-0 g-1")
        self.delete("victim")
        self.bound("g-0 g-1")

    def test_30_nominations_of_lower_priority(self):
        self.pods("one two", cores=2, nodeName="a1", terminationGracePeriodSeconds=600)
        self.pods("mid", cores=2, among="a1", priority="mid")
        self.until("the first preemption", lambda: self.events("Preempted") and self.nominations("mid") == ["a1"])
        self.pods("g-0 g-1", cores=2, among="a1", priority="high")
        self.group("g", 2, priority="high")
        self.until("the second preemption", lambda: len(self.events("Preempted")) >= 2)
        self.settle()
        upstream = self.by_version(until_137="a1", since_138=None)
        lower = self.differs("clears the nominations of lower priority on its nodes", kube=upstream, stowage=None)
        self.until("the nominations", lambda: self.nominations("g-0 g-1 mid") == ["a1", "a1", lower])

    def test_31_a_failed_attempt_clears_nominations(self):
        self.pods("victim", nodeName="a1", terminationGracePeriodSeconds=600)
        self.pods("g-0", among="a2", priority="high")
        self.pods("g-1", among="a1", priority="high")
        self.group("g", 2, priority="high")
        self.until("the preemption", lambda: self.events("Preempted") and self.nominations("g-0 g-1") == ["a2", "a1"])
        self.pods("intruder", nodeName="a1", priority="high")
        self.delete("victim")
        upstream = self.by_version(until_137="a1", since_138=None)
        failed = self.differs("clears the nominations of all members", kube=upstream, stowage=None)
        self.until("the nominations", lambda: self.nominations("g-0 g-1") == [None, failed])
        self.pods("single", among="a2")
        self.bound("single")
