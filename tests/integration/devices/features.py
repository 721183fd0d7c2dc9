"""Cases that Stowage and kube-scheduler both run. Each gets a Team with the nodes that its decorator describes."""

import re

from device_cluster import DEFAULT, GUIDE, MINOR, OURS, RESOURCE
from drivers import (
    CHANNEL,
    DOMAIN,
    EXAMPLE,
    EXTENDED,
    GPU,
    NIC,
    PCIE_ROOT,
    compute_domain,
    dynamic_mig,
    gpus,
    nics,
    opaque,
    partition,
    shared_gpus,
    want,
)

CASES = []
XID = {"key": "gpu.nvidia.com/xid", "value": "79", "effect": "NoSchedule"}
ATTACHED, FAILED = "example.test/attached", "example.test/failed"


def case(*nodes, prepare=lambda team: None, since=0, peer_since=0):
    """Before `peer_since` only Stowage runs it: kube-scheduler 1.34 has other results than 1.35, which Stowage follows there."""

    def add(steps):
        if MINOR >= since:
            CASES.append((steps, nodes, prepare, (DEFAULT, OURS) if MINOR >= peer_since else (OURS,)))

    return add


@case(gpus(4))
def the_guides_example(team):
    team.gets(team.pod("one", want()), "gpu-0")
    template = GUIDE["ResourceClaimTemplate"]
    team.create("resourceclaimtemplates", template["metadata"]["name"], template["spec"])
    team.pod("train", **GUIDE["Pod"]["spec"] | {"schedulerName": team.scheduler})
    team.gets("train", "gpu-2 gpu-3")


@case(gpus(2), gpus(4))
def count_without_preemption(team):
    team.gets(team.pod("first", want(count=3)), "gpu-0 gpu-1 gpu-2", node=1)
    team.waits(team.pod("urgent", want(count=3), priorityClassName="high"))
    team.patch("pods/first/status", status={"phase": "Succeeded"})
    team.gets("urgent", "gpu-0 gpu-1 gpu-2", node=1)
    team.delete("pods")
    team.wait("the claims are gone", lambda: not team.items("resourceclaims"))


@case(gpus(2))
def preemption_for_cpu(team):
    team.gets(team.pod("low", limits={"cpu": "8"}, terminationGracePeriodSeconds=0), "")
    team.gets(team.pod("urgent", want(), limits={"cpu": "8"}, priorityClassName="high"), "gpu-0")


@case(gpus(2))
def all_and_admin_access(team):
    team.gets(team.pod("before", want(adminAccess=True)), "gpu-0")
    team.gets(team.pod("all", want(allocationMode="All")), "gpu-0 gpu-1")
    team.gets(team.pod("monitor", want(allocationMode="All", adminAccess=True)), "gpu-0 gpu-1")
    team.waits(team.pod("late", want(allocationMode="All")))


@case(gpus(4) + nics())
def match_attribute_of_two_drivers(team):
    gpu = want(
        GPU,
        f"device.capacity['{GPU}'].memory.compareTo(quantity('40Gi')) >= 0",
        f"device.attributes['{GPU}'].productName.lowerAscii().matches('^.*a100.*$')",
        f"device.attributes['{GPU}'].driverVersion.isGreaterThan(semver('570.0.0'))",
    )
    nic = want(NIC, "device.attributes['dra.net'].?rdma.orValue(false)")
    team.gets(team.pod("pair", gpu, nic, constraints=[{"matchAttribute": PCIE_ROOT}]), "gpu-2 gpu2rdma0")


@case(gpus(4), peer_since=35)
def distinct_attribute(team):
    apart = [{"distinctAttribute": PCIE_ROOT}]
    team.waits(team.pod("three", want(), want(), want(), constraints=apart))
    team.gets(team.pod("two", want(), want(), constraints=apart), "gpu-0 gpu-2")


@case(gpus(1) + compute_domain())
def opaque_config(team):
    """Python's JSON has white space, with which the API server refuses every patch of the claim's finalizers."""
    config = [
        {
            "requests": ["r0"],
            **opaque(GPU, sharing={"strategy": "TimeSlicing", "limits": [1, 2.5, None], "interval": None}),
        },
        opaque(DOMAIN, domainID='a "quoted" <ü>'),
    ]
    team.gets(team.pod("worker", want(), want(CHANNEL), config=config), "gpu-0 channel-0")
    team.gets(team.pod("guest", claims=team.items("resourceclaims")), "gpu-0 channel-0")
    if team.scheduler == DEFAULT:
        # docs/reference/deviations.md: Stowage's allocation lacks the keys whose value is null.
        parts = (text.partition('"allocation":') for text in team.seen)
        team.seen = [spec + key + re.sub(r' *"interval": null,\n', "", status) for spec, key, status in parts]
    team.delete("pods")
    team.wait("the claim is gone", lambda: not team.items("resourceclaims"))


@case([], gpus(1))
def shared_claim(team):
    claims = [team.claim("gpu", want())]
    for name in ("first", "second"):
        team.gets(team.pod(name, claims=claims, limits={"cpu": "4"}), "gpu-0", node=1)
    team.waits(team.pod("third", claims=claims, limits={"cpu": "4"}), "resourceclaim not available on the node")
    team.delete("pods/third")
    team.delete("pods")
    team.wait(
        "the claim is free",
        lambda: not team.allocated() and "finalizers" not in team.items("resourceclaims")["gpu"]["metadata"],
    )


@case(gpus(4), prepare=lambda team: team.add_node([], {EXTENDED: "1"}), peer_since=35)
def extended_resources(team):
    init = {"name": "init", "image": "example.test/job:1", "resources": {"limits": {EXTENDED: "1"}}}
    team.gets(team.pod("plain", limits={EXTENDED: "3"}, initContainers=[init]), "gpu-0 gpu-1 gpu-2")
    team.gets(team.pod("by-class", limits={f"deviceclass.resource.kubernetes.io/{GPU}": "1"}), "gpu-3")
    team.gets(team.pod("of-plugin", limits={EXTENDED: "1"}), "", node=1)
    team.waits(team.pod("late", limits={EXTENDED: "1"}))
    team.delete("pods/by-class")
    team.gets("late", "gpu-3")


@case(shared_gpus(2), peer_since=35)
def shares(team):
    def share(compute):
        return want(EXAMPLE, capacity={"requests": {"compute": str(compute), "memory": "1500Mi"}})

    for compute, device in ((70, "gpu-0"), (60, "gpu-1"), (30, "gpu-0")):
        team.gets(team.pod(f"share-{compute}", share(compute)), device)
    team.waits(team.pod("share-41", share(41)))


@case(dynamic_mig(2, counters_beside_devices=MINOR == 34), peer_since=35)
def mig(team):
    team.gets(team.pod("small", partition("1g.5gb")), "gpu-0-mig-1g5gb-19-0")
    team.gets(
        team.pod("halves", partition("3g.20gb", count=2), constraints=[{"matchAttribute": f"{GPU}/parentUUID"}]),
        "gpu-1-mig-3g20gb-9-0 gpu-1-mig-3g20gb-9-4",
    )
    team.waits(team.pod("whole", partition("7g.40gb")))
    team.delete("pods/small")
    team.gets("whole", "gpu-0-mig-7g40gb-0-0")


@case(gpus(3))
def first_available(team):
    for name, devices in (("first", "gpu-0 gpu-1"), ("second", "gpu-2")):
        team.gets(team.pod(name, [want(count=2), want()]), devices)


@case(gpus(1, taints=[XID]), peer_since=35)
def taints(team):
    team.waits(team.pod("plain", want()))
    team.gets(team.pod("tolerant", want(tolerations=[XID])), "gpu-0")


def taint_first_gpu(team):
    team.create(
        f"{RESOURCE}/devicetaintrules",
        team.name,
        {"deviceSelector": {"pool": team.nodes[0], "device": "gpu-0"}, "taint": XID},
    )


@case(gpus(2), prepare=taint_first_gpu, since=37)
def taint_rules(team):
    team.gets(team.pod("first", want()), "gpu-1")
    team.waits(team.pod("second", want()))
    team.delete(f"{RESOURCE}/devicetaintrules/{team.name}")
    team.gets("second", "gpu-0")


def gpus_on_numa_nodes(*lists):
    slices = gpus(len(lists))
    for each, numbers in zip(slices[0]["devices"], lists, strict=True):
        each["attributes"]["numa"] = {"ints": numbers}
    return slices


@case(gpus_on_numa_nodes([0, 1], [1, 2], [0, 2], [2], [1, 3], [3], [4]), since=38)
def list_attributes(team):
    numa = f"{GPU}/numa"
    team.gets(team.pod("near", want(count=3), constraints=[{"matchAttribute": numa}]), "gpu-0 gpu-1 gpu-4")
    team.gets(team.pod("apart", want(count=2), constraints=[{"distinctAttribute": numa}]), "gpu-2 gpu-5")
    team.gets(team.pod("selected", want(GPU, f"device.attributes['{GPU}'].numa.includes(4)")), "gpu-6")


@case([gpus(1)[0] | {"skipNodeOperations": ["*"]}], since=38)
def optional_node_operations(team):
    def declare(*features):
        team.patch(f"/api/v1/nodes/{team.nodes[0]}/status", status={"declaredFeatures": features})

    claims = [team.claim("gpu", want())]
    team.waits(team.pod("first", claims=claims))
    declare("DRAOptionalNodeOperations")
    team.gets("first", "gpu-0")
    declare()
    # The pod needs the new label, so the scheduler cannot place it before it has seen the change above.
    team.patch(f"/api/v1/nodes/{team.nodes[0]}", metadata={"labels": {"downgraded": team.name}})
    second = team.pod("second", claims=claims, nodeSelector={"downgraded": team.name})
    team.waits(second, "resourceclaim not available on the node")


def report(team, claim, kind):
    """As a driver does."""
    team.wait("the claim is allocated", team.allocated)
    found = {
        "type": kind,
        "status": "True",
        "reason": "Reported",
        "message": "by the test",
        "lastTransitionTime": "2026-01-01T00:00:00Z",
    }
    team.patch(
        f"resourceclaims/{claim}/status",
        status={"devices": [{"driver": GPU, "pool": team.nodes[0], "device": "gpu-0", "conditions": [found]}]},
    )


@case(gpus(1, bindingConditions=[ATTACHED], bindingFailureConditions=[FAILED]), peer_since=35)
def binding_conditions(team):
    team.has_event(team.pod("pod", claims=[team.claim("gpu", want())]), "BindingConditionsPending")
    report(team, "gpu", FAILED)
    team.has_event("pod", "FailedScheduling", "device binding failed")
    team.wait("the failed allocation is gone", lambda: "devices" not in team.items("resourceclaims")["gpu"]["status"])
    assert not team.bound()
    report(team, "gpu", ATTACHED)
    team.gets("pod", "gpu-0")


@case(gpus(1))
def class_comes_later(team):
    team.waits(team.pod("pod", want(team.name)), "does not exist")
    if team.scheduler == DEFAULT:
        # docs/reference/deviations.md: after a rejection in PreFilter, Stowage's message does not mention preemption.
        team.seen = [re.sub(r'(does not exist\.)[^"]*', r"\1", text) for text in team.seen]
    team.create(f"{RESOURCE}/deviceclasses", team.name, {})
    team.gets("pod", "gpu-0")


@case([])
def slice_comes_later(team):
    team.waits(team.pod("pod", want()))
    team.publish(team.nodes[0], gpus(1))
    team.gets("pod", "gpu-0")


@case(nics())
def selector_error(team):
    team.waits(
        team.pod("careless", want(NIC, "device.attributes['dra.net'].rdma")), "no such key: rdma", "SchedulerError"
    )


def allocate(team, claim, node):
    """As another scheduler does."""
    team.patch(
        f"resourceclaims/{claim}/status",
        status={
            "allocation": {
                "devices": {"results": [{"request": "r0", "driver": GPU, "pool": node, "device": "gpu-0"}]},
                "nodeSelector": {
                    "nodeSelectorTerms": [
                        {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]}
                    ]
                },
            }
        },
    )


@case(gpus(1), prepare=lambda team: allocate(team, team.claim("gpu", want()), "gone"))
def deallocation_of_a_claim_on_a_lost_node(team):
    team.has_event(team.pod("pod", claims=["gpu"]), "FailedScheduling", "deallocation of ResourceClaim completed")
    team.gets("pod", "gpu-0")
