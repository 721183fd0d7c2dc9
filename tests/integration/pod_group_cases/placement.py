"""Where the members of a complete group go, and how they are bound."""

from case import Case
from harness import MERGE
from side import DRIVER, GATES, HOSTNAME, RACKS, TOPOLOGY_GATES

MEMBERS = {"topologyKey": HOSTNAME, "labelSelector": {"matchLabels": {"app": "g"}}}
ONE_RACK = {"topology": [{"key": "rack"}]}
ADMISSION = "/apis/admissionregistration.k8s.io/v1"


class Trial(Case):
    def test_05_members_beyond_the_minimum_may_fail(self):
        self.pods("g-0", cores=5)
        self.pods("g-1 g-2 g-3")
        self.group("g", 2)
        self.bound("g-1 g-2 g-3")
        self.pending("g-0", "0/5 nodes are available: 5 Insufficient cpu.*")
        self.scheduled_in_part("g")

    def test_06_a_basic_group_needs_its_object_and_one_member(self):
        self.pods("g-0 g-1", among="a1")
        self.incomplete("g-0 g-1")
        self.group("g", None)
        self.bound("g-0")
        self.pending("g-1")
        self.scheduled_in_part("g")

    def test_19_a_failed_trial_holds_no_room_port_or_volume(self):
        volume = f"/api/v1/persistentvolumes/{self.volume('local')}"
        self.api.must("PATCH", f"{volume}/status", {"status": {"phase": "Available"}}, MERGE)
        self.claim("member", "local")
        self.claim("single", "local")
        self.pods("g-0", among="a1", ports=[80], claim="member")
        self.pods("g-1", cores=5)
        self.group("g", 2)
        self.group_says("g", f"False Unschedulable: {self.too_few(2, placed=1, untried=0)}.*")
        self.pods("single", among="a1", ports=[80], claim="single")
        self.assertEqual(
            self.until("the volume is taken", lambda: self.api.must("GET", volume)["spec"].get("claimRef"))["name"],
            "single",
        )
        self.bind_claim("single", volume.rpartition("/")[2])
        self.bound("single")

    def second_member_fails(self, why):
        self.group("g", 2)
        self.pending("g-1", f".*{why}.*")
        self.group_says("g", f"False Unschedulable: {self.too_few(2, placed=1, untried=0)}.*")
        self.unbound("g-0 g-1")

    def test_20_members_see_each_others_host_ports(self):
        self.pods("g-0 g-1", cores=1, among="a1", ports=[80])
        self.second_member_fails("didn't have free ports")

    def test_20_members_see_each_others_anti_affinity(self):
        self.pods(
            "g-0",
            cores=1,
            among="a1",
            affinity={"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [MEMBERS]}},
        )
        self.pods("g-1", cores=1, among="a1")
        self.second_member_fails("didn't satisfy existing pods anti-affinity rules")

    def test_20_members_see_each_other_in_spread_constraints(self):
        spread = {**MEMBERS, "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", "nodeAffinityPolicy": "Ignore"}
        self.pods("g-0 g-1", cores=1, among="a1", topologySpreadConstraints=[spread])
        self.second_member_fails("didn't match pod topology spread constraints")

    def test_20_members_see_each_others_read_write_once_pod_claims(self):
        self.claim("data", mode="ReadWriteOncePod")
        self.bind_claim("data", self.volume(mode="ReadWriteOncePod"))
        self.pods("g-0 g-1", cores=1, claim="data")
        self.second_member_fails("ReadWriteOncePod")

    def test_20_members_see_each_other_in_volume_limits(self):
        for name in ("g-0", "g-1"):
            self.claim(name)
            self.bind_claim(name, self.volume())
            self.pods(name, cores=1, among="a1", claim=name)
        self.second_member_fails("exceed max volume count")

    def test_21_members_share_a_device_claim(self):
        self.create("/apis/resource.k8s.io/v1/deviceclasses", "any", {})
        self.create(
            "/apis/resource.k8s.io/v1/resourceslices",
            "b1",
            {
                "driver": DRIVER,
                "nodeName": "b1",
                "pool": {"name": "b1", "generation": 1, "resourceSliceCount": 1},
                "devices": [{"name": "gpu"}],
            },
        )
        self.create(
            "resourceclaims", "gpu", {"devices": {"requests": [{"name": "gpu", "exactly": {"deviceClassName": "any"}}]}}
        )
        self.pods("g-0 g-1", cores=1, resourceClaims=[{"name": "gpu", "resourceClaimName": "gpu"}])
        self.group("g", 2)
        self.assertEqual(self.bound("g-0 g-1"), ["b1", "b1"])

    def test_22_only_one_order_is_tried(self):
        self.pods("g-0", among="a1 a2", prefers="a1")
        self.pods("g-1", among="a1")
        self.second_member_fails("1 Insufficient cpu")


class Binding(Case):
    def refuse_binding(self, name):
        self.create(
            f"{ADMISSION}/validatingadmissionpolicies",
            "refuse",
            {
                "matchConstraints": {
                    "resourceRules": [
                        {
                            "apiGroups": [""],
                            "apiVersions": ["v1"],
                            "operations": ["CREATE"],
                            "resources": ["pods/binding"],
                        }
                    ]
                },
                "validations": [{"expression": f"request.namespace != '{self.namespace}' || request.name != '{name}'"}],
            },
        )
        self.create(
            f"{ADMISSION}/validatingadmissionpolicybindings",
            "refuse",
            {"policyName": "refuse", "validationActions": ["Deny"]},
        )
        binding = {"metadata": {"name": name}, "target": {"name": "a1"}}
        self.until(
            "the policy applies",
            lambda: self.api("POST", self.path(f"pods/{name}/binding?dryRun=All"), binding)[0] == 422,
        )

    def test_17_a_member_whose_binding_failed_follows_the_others(self):
        self.refuse_binding("g-2")
        self.pods("g-0 g-1 g-2")
        self.group("g", 3)
        self.bound("g-0 g-1")
        self.pending("g-2", ".*denied request.*", "SchedulerError")
        if self.deviates("becomes true when the minimum is bound"):
            self.until("the warning", lambda: self.events("PodGroupBelowMinimum"))
            self.assertNotEqual(self.group_condition("g").get("status"), "True")
        else:
            self.group_says("g", "True Scheduled: ")
        self.api.must("DELETE", f"{ADMISSION}/validatingadmissionpolicybindings/refuse")
        self.bound("g-2")
        self.group_says("g", "True Scheduled: ")

    def test_18_members_hold_their_room_while_one_waits_for_its_volume(self):
        self.claim("data")
        self.pods("g-0", among="a1")
        self.pods("g-1", among="a2", claim="data")
        self.group("g", 2)
        self.until(
            "the claim has a node",
            lambda: (
                "volume.kubernetes.io/selected-node"
                in self.items("persistentvolumeclaims")["data"]["metadata"].get("annotations", {})
            ),
        )
        self.pods("first", among="a1")
        self.pods("second", among="a2")
        self.pending("first second")
        self.delete("g-1")
        if self.deviates("binds no member before the volumes of the minimum are ready"):
            self.bound("first second")
            self.unbound("g-0")
        else:
            self.bound("g-0 second")
            self.unbound("first")


class Topology(Case):
    @classmethod
    def setUpClass(cls):
        """Only these cases have the alpha gate, because it changes kube-scheduler's messages for all groups."""
        cls.side.set_gates(TOPOLOGY_GATES)
        cls.addClassCleanup(cls.side.set_gates, GATES)

    def test_32_a_node_without_the_label_is_in_no_domain(self):
        self.pods("g-0 g-1", cores=1, among="x")
        self.group("g", 2, schedulingConstraints=ONE_RACK)
        self.pending("g-0 g-1")
        start = self.differs(
            "the message names the best domain",
            kube=self.by_version(until_137="pod group is unschedulable, ", since_138="")
            + "0/2 placements are available, first placement status",
            stowage="0/2 placements are available, best placement rack=a",
        )
        self.group_says("g", f"False Unschedulable: {start}: {self.too_few(2, placed=0, untried=1)}.*")

    def test_32_a_member_on_a_node_without_the_label_is_an_error(self):
        self.pods("g-0", nodeName="x")
        self.pods("g-1")
        self.group("g", 2, schedulingConstraints=ONE_RACK)
        cause = ".*cannot determine domain for already scheduled pods: no topology domain found for pod .*g-0.*"
        message = self.by_version(until_137=cause, since_138='parent pod group "g" encountered an error')
        self.pending("g-1", message, "SchedulerError")
        self.group_says("g", f"False SchedulerError: {cause}")

    def test_32_a_running_member_fixes_the_domain(self):
        self.pods("g-0", nodeName="b1")
        self.pods("g-1", among="a1 b2", prefers="a1")
        self.group("g", 2, schedulingConstraints=ONE_RACK)
        self.assertEqual(self.bound("g-1"), ["b2"])

    def test_33_equal_domains(self):
        self.pods("g-0 g-1")
        self.group("g", 2, schedulingConstraints=ONE_RACK)
        racks = {RACKS[node] for node in self.bound("g-0 g-1")}
        self.assertIn(racks, self.differs("the first of equal domains", kube=[{"a"}, {"b"}], stowage=[{"a"}]))

    def test_33_the_fuller_domain_wins(self):
        self.pods("other", nodeName="b1")
        self.pods("g-0 g-1", cores=2)
        self.group("g", 2, schedulingConstraints=ONE_RACK)
        self.assertEqual(self.bound("g-0 g-1"), ["b2", "b2"])
