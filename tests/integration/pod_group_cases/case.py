"""The steps and expectations of a case. Each case has a namespace of its own, and finds the nodes of side.py empty."""

import itertools
import json
import re
import unittest

from harness import MERGE, ROOT, wait_for
from side import CORES, DRIVER, HOSTNAME, PROFILE

APIS = {
    "podgroups": "/apis/scheduling.k8s.io/v1beta1",
    "poddisruptionbudgets": "/apis/policy/v1",
    "resourceclaims": "/apis/resource.k8s.io/v1",
}
DEVIATIONS = (ROOT / "docs/reference/deviations.md").read_text()
NUMBERS = itertools.count()


def condition(item, kind="PodScheduled"):
    return next((each for each in item.get("status", {}).get("conditions", []) if each["type"] == kind), {})


def summary(found):
    return f"{found['status']} {found.get('reason', '')}: {found.get('message', '')}" if found else ""


def node_term(nodes):
    return {"matchExpressions": [{"key": HOSTNAME, "operator": "In", "values": nodes.split()}]}


class Case(unittest.TestCase):
    """Names of pods and nodes are separated by spaces. A pod such as `g-1` is a member of the group `g`."""

    side = None

    def setUp(self):
        self.api = self.side.api
        self.enter_new_namespace()

    def differs(self, deviation, *, kube, stowage):
        self.assertTrue(deviation in DEVIATIONS, f"docs/reference/deviations.md lacks: {deviation}")
        return stowage if self.side.is_stowage else kube

    def deviates(self, deviation):
        """True for Stowage."""
        return self.differs(deviation, kube=False, stowage=True)

    def by_version(self, *, until_137, since_138):
        """Returns since_138 only for kube-scheduler 1.38 and newer. README.md lists the changes of that version."""
        return since_138 if self.side.is_kube_138 else until_137

    def too_few(self, minimum, *, placed, untried):
        """Returns a pattern for the message about a trial in which one member did not fit."""
        return self.by_version(
            until_137=rf"minCount \({minimum}\) cannot be satisfied: {placed} scheduled, {untried} remaining",
            since_138=rf"scheduling policy's minimum threshold \({minimum}\) cannot be satisfied: "
            f"{placed} scheduled, 1 unschedulable, {untried} not-evaluated",
        )

    # Steps

    def enter_new_namespace(self):
        self.namespace = f"case-{next(NUMBERS)}"
        self.first_version = self.api.must("POST", "/api/v1/namespaces", {"metadata": {"name": self.namespace}})[
            "metadata"
        ]["resourceVersion"]
        # Pending pods go first: they would take the room of the others.
        self.addCleanup(self.api.must, "DELETE", self.path("pods?gracePeriodSeconds=0"))
        self.addCleanup(self.api.must, "DELETE", self.path("pods?gracePeriodSeconds=0&fieldSelector=spec.nodeName%3D"))

    def path(self, resource):
        return f"{APIS.get(resource.split('/')[0], '/api/v1')}/namespaces/{self.namespace}/{resource}"

    def create(self, resource, name, spec, **metadata):
        path = resource if resource.startswith("/") else self.path(resource)
        return self.api.must("POST", path, {"metadata": {"name": name, **metadata}, "spec": spec})

    def patch(self, resource, **body):
        self.api.must("PATCH", self.path(resource), body, MERGE)

    def delete(self, names):
        for name in names.split():
            self.api.must("DELETE", self.path(f"pods/{name}?gracePeriodSeconds=0"))

    def pods(self, names, *, cores=CORES, among="", prefers="", priority=None, claim=None, ports=(), **spec):
        if among:
            spec.setdefault("affinity", {})["nodeAffinity"] = {
                "requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [node_term(among)]},
                "preferredDuringSchedulingIgnoredDuringExecution": [
                    {"weight": 100, "preference": node_term(prefers or among)}
                ],
            }
        if claim:
            spec["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}]
        container = {
            "name": "main",
            "image": "example.test/app:1",
            "resources": {"requests": {"cpu": str(cores)}},
            "ports": [{"containerPort": port, "hostPort": port} for port in ports],
        }
        for name in names.split():
            group, is_member, _ = name.partition("-")
            self.create(
                "pods",
                name,
                {
                    "schedulerName": PROFILE,
                    "priorityClassName": priority,
                    "terminationGracePeriodSeconds": 0,
                    "containers": [container],
                    "schedulingGroup": {"podGroupName": group} if is_member else None,
                    **spec,
                },
                labels={"app": group},
            )

    def group(self, name, min_count, *, priority=None, **spec):
        """Without a minimum the group is `basic`. Its first attempt has all pods that exist by now."""
        self.settle()
        policy = {"gang": {"minCount": min_count}} if min_count else {"basic": {}}
        return self.create("podgroups", name, {"schedulingPolicy": policy, "priorityClassName": priority, **spec})

    def set_min_count(self, name, min_count):
        self.patch(f"podgroups/{name}", spec={"schedulingPolicy": {"gang": {"minCount": min_count}}})

    def settle(self):
        """Returns when the scheduler has seen all earlier changes of pods."""
        name = f"probe{next(NUMBERS)}"
        self.pods(name, cores=0, among="x", priority="high")
        self.bound(name)

    def claim(self, name, storage_class="provisioned", mode="ReadWriteOnce"):
        self.create(
            "persistentvolumeclaims",
            name,
            {"storageClassName": storage_class, "accessModes": [mode], "resources": {"requests": {"storage": "1Gi"}}},
        )

    def volume(self, storage_class="provisioned", mode="ReadWriteOnce", **spec):
        name = f"volume-{next(NUMBERS)}"
        self.create(
            "/api/v1/persistentvolumes",
            name,
            {
                "storageClassName": storage_class,
                "accessModes": [mode],
                "capacity": {"storage": "1Gi"},
                "csi": {"driver": DRIVER, "volumeHandle": name},
                **spec,
            },
        )
        return name

    def bind_claim(self, name, volume):
        """As the volume controller does."""
        self.patch(
            f"persistentvolumeclaims/{name}",
            metadata={"annotations": {"pv.kubernetes.io/bind-completed": "yes"}},
            spec={"volumeName": volume},
        )

    # Observations

    def items(self, resource):
        return {item["metadata"]["name"]: item for item in self.api.must("GET", self.path(resource))["items"]}

    def each(self, names):
        pods = self.items("pods")
        return [pods[name] for name in names.split()]

    def nodes(self, names):
        return [pod["spec"].get("nodeName") for pod in self.each(names)]

    def nominations(self, names):
        return [pod["status"].get("nominatedNodeName") for pod in self.each(names)]

    def group_condition(self, name):
        return condition(self.items("podgroups")[name], "PodGroupInitiallyScheduled")

    def past_group_conditions(self, name):
        """One for each version of the PodGroup. A watch replays them."""
        watch = f"{self.path('podgroups')}?watch=1&timeoutSeconds=1&resourceVersion={self.first_version}"
        groups = [json.loads(line)["object"] for line in self.side.kubectl("get", "--raw", watch).splitlines()]
        return [condition(group, "PodGroupInitiallyScheduled") for group in groups if group["metadata"]["name"] == name]

    def events(self, reason):
        return [event["message"] for event in self.items("events").values() if event["reason"] == reason]

    # Expectations

    def until(self, what, holds):
        try:
            return wait_for(what, holds)
        except AssertionError as failure:
            state = [
                f"{name} on {pod['spec'].get('nodeName')}, nominated {pod['status'].get('nominatedNodeName')}: {summary(condition(pod))}"
                for name, pod in self.items("pods").items()
            ]
            state += [f"PodGroup {name}: {summary(self.group_condition(name))}" for name in self.items("podgroups")]
            raise AssertionError("\n".join([str(failure), *state])) from None

    def bound(self, names):
        self.until(f"{names} bound", lambda: all(self.nodes(names)))
        return self.nodes(names)

    def unbound(self, names):
        self.settle()
        self.assertEqual(set(self.nodes(names)), {None})

    def pending(self, names, pattern=".*", reason="Unschedulable"):
        wanted = f"False {reason}: {pattern}"
        self.until(
            f"{names}: {wanted}", lambda: all(re.fullmatch(wanted, summary(condition(pod))) for pod in self.each(names))
        )

    def pending_for_lack_of_cpu(self, names):
        """The members that did not fail themselves get a message about their group."""
        of_group = self.by_version(until_137="minCount", since_138='parent pod group "." is unschedulable')
        self.pending(names, f".*({of_group}|Insufficient cpu).*")

    def group_says(self, name, pattern):
        self.until(f"PodGroup {name}: {pattern}", lambda: re.fullmatch(pattern, summary(self.group_condition(name))))
        return self.group_condition(name)

    def scheduled_in_part(self, name):
        """The group has started, and a member still waits."""
        if self.deviates("can set it back to false"):
            self.group_says(name, "True Scheduled: ")
        self.until(
            f"PodGroup {name} has been scheduled",
            lambda: "True Scheduled: " in map(summary, self.past_group_conditions(name)),
        )

    def incomplete(self, names):
        """The scheduler holds these members back."""
        self.settle()
        if self.deviates("The members of an incomplete group get"):
            self.pending(names, "waiting for pod group .*")
        else:
            self.until(
                f"{names} held back",
                lambda: (
                    self.side.metric("scheduler_pending_pods", 'queue="gated"', 'queue="incomplete"')
                    >= len(names.split())
                ),
            )
            self.assertNotIn("waiting", "".join(summary(condition(pod)) for pod in self.each(names)))
        self.unbound(names)

    def evicted(self, names, *, spared=""):
        self.until(f"{names} evicted", lambda: self.items("pods").keys().isdisjoint(names.split()))
        self.spared(spared)

    def spared(self, names):
        self.settle()
        self.assertLessEqual(
            set(names.split()),
            {name for name, pod in self.items("pods").items() if not condition(pod, "DisruptionTarget")},
        )
