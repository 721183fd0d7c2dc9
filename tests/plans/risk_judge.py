"""Finds what an action of `simulate -o json` puts at risk. It shares no code with the planner.

It applies the same checks to drains and resizes: both are a set of nodes that go, and a placement afterwards.
"""

import random

import clouds
import judge
import model
import objects
import sizing_judge
from sizing_inputs import workload

STORE = "object-store"


def cluster(seed):
    """Returns a random cluster with finished Jobs, unused claims and sometimes a DaemonSet with data."""
    items, chance = clouds.cluster(seed), random.Random(f"risks {seed}")
    nodes = [item["metadata"] for item in items if item["kind"] == "Node"]
    for number, node in enumerate(chance.sample(nodes, 2)):
        # A zone with a single node shows whether a plan keeps the claim reachable.
        if not any("persistentVolumeClaim" in str(item) and node["name"] in str(item) for item in items):
            node["labels"][objects.ZONE] = f"remote-{number}" if chance.random() < 0.3 else node["labels"][objects.ZONE]
        items += objects.bound_claim("shop", f"unused-{number}", node["labels"][objects.ZONE])
    if chance.random() < 0.4:
        homes = [node["name"] for node in nodes if node["labels"]["pool"] == nodes[-1]["labels"]["pool"]]
        items += workload("DaemonSet", STORE, homes, 0, 0, volumes=[{"name": "data", "hostPath": {"path": "/srv"}}])
    return items


class Outcome:
    """The cluster before and after one action."""

    def __init__(self, items, action, preview):
        self.nodes, self.before = model.read(items)
        self.drained = set(action["removedNodes"])
        if action["kind"] == "resize":
            for pool in preview["pools"]:
                if self.drained.isdisjoint(pool["nodeNames"]):
                    pool.pop("recommended", None), pool.pop("placement", None)
            change = sizing_judge.Replacement(items, preview)
        else:
            change = judge.Change(items, judge.Plan.of(preview))
        self.stay, self.after = change.stay, change.after


def has_node(pod, nodes, placement):
    used = model.usage(placement)
    return any(
        model.has_room(node, used[node], pod) and pod.selects_node(node) and not pod.untolerated(node, "NoSchedule")
        for node in nodes
    )


def risks(items, outcome):
    """Yields pairs of the risk in JSON and the name that the action must mention."""
    homes = {}
    for pod, node in outcome.before.items():
        homes.setdefault(pod.workload, set()).add(node)
    for pod, node in outcome.before.items():
        name = f"{pod.space}/{pod.owner}"
        if node.name not in outcome.drained:
            continue
        if pod.owner == STORE or any("hostPath" in volume for volume in pod.volumes):
            yield "hostPathData", name
        if pod.kind != "DaemonSet" and (pod.kind == "Job" or (len(homes[pod.workload]) == 1)):
            is_accepted = "true" in (pod.marks.get(objects.MOVABLE), pod.marks.get(objects.SAFE_TO_EVICT))
            yield "none" if is_accepted else "interruption", name
    if any(objects.NODE_POOL in node.labels for node in outcome.nodes):
        return
    for item in items:
        if item.get("status", {}).get("phase") == "Succeeded":
            pod = model.Pod(item)
            if has_node(pod, outcome.nodes, outcome.before) and not has_node(pod, outcome.stay, outcome.after):
                yield "overload", f"{pod.space}/{pod.owner}"
        if item["kind"] == "PersistentVolume" and "unused" in item["metadata"]["name"]:
            required = item["spec"]["nodeAffinity"]["required"]
            if any(node.meets(required) for node in outcome.nodes) and not any(
                node.meets(required) for node in outcome.stay
            ):
                yield "overload", "shop/" + item["spec"]["claimRef"]["name"]


def unnamed_risks(items, action, preview):
    order = ("none", "interruption", "failover", "emptyDirData", "overload", "hostPathData")
    named = {entry.rpartition(" ")[2] for entries in action["affected"].values() for entry in entries}
    return sorted(
        f"{risk} of {name}"
        for risk, name in set(risks(items, Outcome(items, action, preview)))
        if name not in named or order.index(action["risk"]) < order.index(risk)
    )
