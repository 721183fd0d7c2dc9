"""Conditions, metrics and retries of a group that does not fit."""

from case import Case

NO_VICTIMS = ", pod group preemption: No preemption victims found for incoming preemptor"
NO_NODE = r"0/5 nodes are available: 1 Insufficient cpu, 4 node\(s\) didn't match Pod's node affinity/selector\."


class Reports(Case):
    def fail_to_start(self):
        """The first member fits, the second fails, and the third is not tried."""
        self.pods("g-0 g-1 g-2", among="a1")
        self.group("g", 3)
        return self.group_says("g", f"False Unschedulable: {self.too_few(3, placed=1, untried=1)}.*")

    def attempts(self, result):
        name = self.differs(
            "`stowage_scheduler_pod_group_attempts_total`",
            kube="scheduler_podgroup_schedule_attempts_total",
            stowage="stowage_scheduler_pod_group_attempts_total",
        )
        return self.side.metric(name, f'result="{result}"')

    def test_08_retries_without_an_event(self):
        self.fail_to_start()
        before = self.attempts("unschedulable")
        if self.deviates("only after an event that may help"):
            # The report of an incomplete group takes longer than the backoff.
            self.pods("clock-0")
            self.pending("clock-0")
            self.assertEqual(self.attempts("unschedulable"), before)
        else:
            self.until("two more attempts", lambda: self.attempts("unschedulable") >= before + 2)

    def test_23_messages(self):
        self.fail_to_start()
        too_few = self.too_few(3, placed=1, untried=1)
        if self.deviates("all members get one message"):
            self.group_says("g", f"False Unschedulable: {too_few}{NO_VICTIMS}; pod g-1: {NO_NODE}")
            self.pending("g-0 g-1 g-2", f"pod group is unschedulable, {too_few}{NO_VICTIMS}; pod g-1: {NO_NODE}")
            return
        claims = self.by_version(until_137="", since_138=", deallocation and deletion of ResourceClaims completed")
        self.group_says("g", f"False Unschedulable: {too_few}{claims}{NO_VICTIMS}")
        parent = 'parent pod group "g" is unschedulable'
        placed = self.by_version(until_137=f"pod group is unschedulable, {too_few}{NO_VICTIMS}", since_138=parent)
        self.pending("g-0", placed)
        self.pending("g-1", NO_NODE)
        self.pending("g-2", self.by_version(until_137=too_few, since_138=parent))

    def test_23_message_of_a_member_beyond_the_minimum(self):
        self.pods("g-0 g-1", among="a1")
        self.group("g", 1)
        self.pending(
            "g-1",
            NO_NODE + self.differs("further members are ordinary pods", kube="", stowage=" .*preemption: 0/5 nodes .*"),
        )

    def test_24_the_transition_time_follows_the_status_and_true_is_final(self):
        long_ago = "2020-01-01T00:00:00Z"
        self.group("g", 3)
        self.patch(
            "podgroups/g/status",
            status={
                "conditions": [
                    {
                        "type": "PodGroupInitiallyScheduled",
                        "status": "False",
                        "reason": "Unschedulable",
                        "message": "old",
                        "lastTransitionTime": long_ago,
                    }
                ]
            },
        )
        # The scheduler can try two pods only after it has seen both changes.
        self.set_min_count("g", 2)
        self.pods("g-0 g-1", among="a1")
        failed = self.group_says("g", f"False Unschedulable: {self.too_few(2, placed=1, untried=0)}.*")
        self.assertEqual(failed["lastTransitionTime"], long_ago)
        self.delete("g-1")  # kube-scheduler's next attempt could undo the condition, see scheduled_in_part
        self.settle()
        self.set_min_count("g", 1)
        scheduled = self.group_says("g", "True Scheduled: ")
        self.assertGreater(scheduled["lastTransitionTime"], long_ago)
        self.assertEqual(
            scheduled.get("observedGeneration"), self.items("podgroups")["g"]["metadata"].get("generation")
        )
        self.delete("g-0")
        self.pods("g-2", cores=5)
        self.pending("g-2")
        self.settle()
        self.assertEqual(self.group_condition("g"), scheduled)

    def test_25_the_scheduler_never_gets_a_pod_group(self):
        self.fail_to_start()
        requests = "\n".join(
            line
            for line in self.side.kubectl("get", "--raw", "/metrics").splitlines()
            if line.startswith("apiserver_request_total{") and 'resource="podgroups"' in line
        )
        self.assertIn('verb="POST"', requests)
        self.assertNotIn('verb="GET"', requests)

    def test_35_attempts_count_for_the_group_and_for_each_pod(self):
        def counts():
            return self.attempts("scheduled"), self.side.metric(
                "scheduler_schedule_attempts_total", 'result="scheduled"'
            )

        self.group("g", 3)
        self.until("the probe is counted", lambda: self.events("Scheduled"))
        groups, pods = counts()
        self.pods("g-0 g-1 g-2")
        self.until("one group and three pods", lambda: counts() == (groups + 1, pods + 3))

    def test_37_an_autoscaler_sees_every_member_and_its_node_starts_the_group(self):
        members = "g-0 g-1 g-2 g-3 g-4 g-5"
        self.pods(members)
        self.group("g", 6)
        self.pending_for_lack_of_cpu(members)
        self.api.must(
            "POST",
            "/api/v1/nodes",
            {"metadata": {"name": "new"}, "status": self.api.must("GET", "/api/v1/nodes/x")["status"]},
        )
        self.addCleanup(self.api.must, "DELETE", "/api/v1/nodes/new")
        self.bound(members)
