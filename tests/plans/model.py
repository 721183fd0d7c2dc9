"""Nodes, pods and the filters of kube-scheduler, written plainly and without the planner's code.

It knows what clusters.py writes. It has no init containers, host ports, required pod affinity or namespace selectors.
A placement is a dict from Pod to Node.
"""

import collections
import re
from fractions import Fraction

from objects import GPU, SHARD

MI, GI = 2**20, 2**30
UNITS = {
    "": 1,
    "m": Fraction(1, 1000),
    "k": 10**3,
    "M": 10**6,
    "G": 10**9,
    "T": 10**12,
    "Ki": 2**10,
    "Mi": MI,
    "Gi": GI,
    "Ti": 2**40,
}
REQUIRED, PREFERRED = (
    "requiredDuringSchedulingIgnoredDuringExecution",
    "preferredDuringSchedulingIgnoredDuringExecution",
)


def amounts(resources):
    """Whole numbers, so that a node that is exactly full compares as such: cpu is in thousandths."""
    result = collections.Counter()
    for name, text in resources.items():
        number, unit = re.fullmatch(r"([0-9.]+)([A-Za-z]*)", str(text)).groups()
        result[name] = int(Fraction(number) * UNITS[unit] * (1000 if name == "cpu" else 1))
    return result


def size(resources):
    return Fraction(resources["cpu"], 1000) + Fraction(resources["memory"], 8 * GI) + 32 * resources[GPU]


def total(many):
    result = collections.Counter()
    for each in many:
        result.update(each)
    return result


def matches(selector, labels):
    """For label selectors and the terms of node selectors."""

    def holds(rule):
        has, listed = rule["key"] in labels, labels.get(rule["key"]) in rule.get("values", ())
        return {"In": listed, "NotIn": not listed, "Exists": has, "DoesNotExist": not has}[rule["operator"]]

    return selector.get("matchLabels", {}).items() <= labels.items() and all(
        map(holds, selector.get("matchExpressions", ()))
    )


class Node:
    def __init__(self, item):
        self.name, self.labels = item["metadata"]["name"], item["metadata"].get("labels", {})
        self.taints = item.get("spec", {}).get("taints", [])
        self.room = amounts(item["status"]["allocatable"])
        self.cost = size(self.room)

    def meets(self, required):
        return not required or any(matches(term, self.labels) for term in required["nodeSelectorTerms"])


class Pod:
    def __init__(self, item, volumes=(), template=None):
        """`volumes`: the specs of its PersistentVolumes. `template`: the pod spec of its controller."""
        meta, self.spec = item["metadata"], item["spec"]
        self.space, self.name, self.labels = meta.get("namespace", "default"), meta["name"], meta.get("labels", {})
        self.key, self.marks = f"{self.space}/{self.name}", {**self.labels, **meta.get("annotations", {})}
        self.volumes, self.template = volumes, template or {}
        owner = controller_of(item)
        self.kind, self.owner = owner.get("kind"), owner.get("name", self.name)
        self.workload = f"{self.kind} {self.space}/{self.owner}"
        if self.kind == "StatefulGroup":
            self.workload += f" shard {self.labels.get(SHARD)}"
        self.containers = [amounts(each.get("resources", {}).get("requests", {})) for each in self.spec["containers"]]
        self.requests = total([*self.containers, {"pods": 1}])
        self.repels = self.affinity("podAntiAffinity", REQUIRED)

    def affinity(self, kind, strength):
        return self.spec.get("affinity", {}).get(kind, {}).get(strength, [])

    def spreading(self, when):
        return [rule for rule in self.spec.get("topologySpreadConstraints", ()) if rule["whenUnsatisfiable"] == when]

    def selects(self, term, other):
        return other.space in (term.get("namespaces") or [self.space]) and matches(term["labelSelector"], other.labels)

    def selects_node(self, node):
        return self.spec.get("nodeSelector", {}).items() <= node.labels.items() and node.meets(
            self.affinity("nodeAffinity", REQUIRED)
        )

    def reaches_volumes(self, node):
        return all(node.meets(volume.get("nodeAffinity", {}).get("required")) for volume in self.volumes)

    def untolerated(self, node, *effects):
        def tolerates(rule, taint):
            return (
                rule.get("effect", "") in ("", taint["effect"])
                and rule.get("key", "") in ("", taint["key"])
                and (rule.get("operator") == "Exists" or rule.get("value", "") == taint.get("value", ""))
            )

        return sum(
            taint["effect"] in effects and not any(tolerates(rule, taint) for rule in self.spec.get("tolerations", ()))
            for taint in node.taints
        )


def controller_of(item):
    return next((owner for owner in item["metadata"].get("ownerReferences", ()) if owner.get("controller")), {})


def read(items):
    """The nodes by name, and the placement of the running pods."""
    index = {(item["kind"], item["metadata"].get("namespace"), item["metadata"]["name"]): item for item in items}
    nodes = sorted((Node(item) for item in items if item["kind"] == "Node"), key=lambda node: node.name.encode())
    named, placement = {node.name: node for node in nodes}, {}
    for item in items:
        if (
            item["kind"] != "Pod"
            or not item["spec"].get("nodeName")
            or item.get("status", {}).get("phase") in ("Succeeded", "Failed")
        ):
            continue
        space, owner = item["metadata"].get("namespace"), controller_of(item)
        claims = [
            index["PersistentVolumeClaim", space, each["persistentVolumeClaim"]["claimName"]]
            for each in item["spec"].get("volumes", ())
            if "persistentVolumeClaim" in each
        ]
        volumes = [index["PersistentVolume", None, claim["spec"]["volumeName"]]["spec"] for claim in claims]
        template = (
            index.get((owner.get("kind"), space, owner.get("name")), {}).get("spec", {}).get("template", {}).get("spec")
        )
        placement[Pod(item, volumes, template)] = named[item["spec"]["nodeName"]]
    return nodes, placement


def pods_on(node, placement):
    return [pod for pod, home in placement.items() if home is node]


def usage(placement):
    used = collections.defaultdict(collections.Counter)
    for pod, node in placement.items():
        used[node].update(pod.requests)
    return used


def has_room(node, used, pod):
    return all(used[name] + amount <= node.room[name] for name, amount in pod.requests.items() if amount)


def domain_counts(pod, rule, nodes, placement):
    """The pods that a spreading constraint counts in each domain. By default it honours node selectors and ignores taints."""
    key = rule["topologyKey"]
    eligible = {node for node in nodes if key in node.labels and pod.selects_node(node)}
    counts = {node.labels[key]: 0 for node in eligible}
    for other, node in placement.items():
        if node in eligible and pod.selects(rule, other):
            counts[node.labels[key]] += 1
    return counts


def refusal(pod, placement):
    """A function from a node to the rule that keeps the pod off it, or None. Resources and spreading are not part of it."""
    taken = set()
    for other, node in placement.items():
        if other is not pod and (pod.repels or other.repels):
            terms = [term for term in pod.repels if pod.selects(term, other)] + [
                term for term in other.repels if other.selects(term, pod)
            ]
            taken.update((term["topologyKey"], node.labels.get(term["topologyKey"])) for term in terms)

    def why(node):
        if not pod.selects_node(node):
            return "its node selector"
        if pod.untolerated(node, "NoSchedule", "NoExecute"):
            return "a taint"
        if not pod.reaches_volumes(node):
            return "the affinity of its volume"
        return None if taken.isdisjoint(node.labels.items()) else "anti-affinity"

    return why


def feasible(pod, candidates, domains, placement, used):
    """Yields the candidates that pass all filters for a pod that is not placed. `domains`: the nodes that spreading counts."""
    refused = refusal(pod, placement)
    spread = [(rule, domain_counts(pod, rule, domains, placement)) for rule in pod.spreading("DoNotSchedule")]

    def even(node, rule, counts):
        count = counts.get(node.labels.get(rule["topologyKey"]))
        return count is not None and count + pod.selects(rule, pod) - min(counts.values()) <= rule["maxSkew"]

    return (
        node
        for node in candidates
        if has_room(node, used[node], pod) and not refused(node) and all(even(node, *each) for each in spread)
    )
