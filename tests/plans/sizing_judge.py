"""Checks an answer of `simulate --right-size -o json` with the rules of judge.py. It shares no code with the planner.

The new nodes are built here from the old ones. Only their sizes, zones and pods come from the answer.
"""

import copy

import clouds
import judge
import model
import objects
from objects import HOST, ZONE
from sizing_inputs import TYPE


class Replacement:
    """A cluster before and after its pools are replaced, with the fields of judge.Change."""

    def __init__(self, items, answer):
        self.nodes, self.before = model.read(items)
        self.finished = [model.Pod(item) for item in items if item.get("status", {}).get("phase") == "Succeeded"]
        named, pods = {node.name: node for node in self.nodes}, {pod.key: pod for pod in self.before}
        self.unknown, self.gone, self.moves, self.replaced, self.peers = [], [], [], [], {}
        daemons = {}
        for pool in answer["pools"]:
            old, new = [named[name] for name in pool["nodeNames"]], []
            examples = {
                pod.workload: pod for pod, home in self.before.items() if pod.kind == "DaemonSet" and home in old
            }
            for number, planned in enumerate(pool.get("placement", ())):
                node = copy.copy(next(each for each in old if each.labels.get(ZONE, "") == planned["zone"]))
                node.name = f"{old[0].name}-new-{number}"
                node.labels = {**node.labels, HOST: node.name}
                node.room = model.amounts(pool["recommended"]["allocatable"])
                new.append(node)
                daemons.update({copy.copy(pod): node for pod in examples.values()})
                self.moves += [(pods[key], node) for key in planned["pods"]]
            self.peers.update({**dict.fromkeys(old, old), **dict.fromkeys(new, new)})
            if "recommended" in pool:
                self.gone += old
                self.replaced.append((pool, old, new))
        self.plan = judge.Plan([node.name for node in self.gone], [])
        self.stay = [node for node in self.nodes if node not in self.gone] + [
            node for _, _, new in self.replaced for node in new
        ]
        self.after = {
            pod: node for pod, node in {**self.before, **dict(self.moves), **daemons}.items() if node not in self.gone
        }


def pools(change):
    for pool, old, new in change.replaced:
        name, today, then = pool["name"], pool["current"], pool["recommended"]
        if len(new) != then["nodes"]:
            yield f"{name} uses {len(new)} nodes instead of {then['nodes']}"
        if then["cost"] > 0.950001 * today["cost"]:
            yield f"{name} saves less than 5 %"
        if {node.labels.get(ZONE) for node in old} != {node.labels.get(ZONE) for node in new}:
            yield f"{name} loses a zone"
        if old[0].room[objects.GPU] or objects.NODE_POOL in old[0].labels:
            yield f"{name} has GPUs or belongs to Karpenter"
        is_eks = clouds.NODE_GROUP in old[0].labels and "instanceType" in then
        if new[0].room["pods"] > (clouds.machine(then["instanceType"]).eks_pods if is_eks else old[0].room["pods"]):
            yield f"{name} allows too many pods"
        for resource, field, unit in (("cpu", "cpu", 1000), ("memory", "memoryGiB", model.GI)):
            if then[field] * unit - new[0].room[resource] < today[field] * unit - old[0].room[resource]:
                yield f"{name} reserves less {resource} than today"


def headroom(change):
    """A node of a replaced pool is protected if all old ones were. The capacity may be in its pool or anywhere."""

    def survives(node, present, placement):
        platform = [
            each for each in present if all(each.labels[key] == node.labels[key] for key in (objects.OS, objects.ARCH))
        ]
        return any(
            not judge.homeless(node, others, present, placement) for others in (change.peers[node], platform, present)
        )

    protected = {node for node in change.nodes if survives(node, change.nodes, change.before)}
    for _, old, new in change.replaced:
        if protected.issuperset(old):
            protected.update(new)
    for node in change.stay:
        # New nodes come last in `stay`, so first fit can miss a placement that it finds if the node's pool comes first.
        orders = change.stay, list(dict.fromkeys(change.peers[node] + change.stay))
        if node in protected and not any(survives(node, order, change.after) for order in orders):
            yield f"the loss of {node.name} now leaves a pod without a node"


def data(change):
    named = " ".join(entry for pool, _, _ in change.replaced for entry in pool["recommended"]["lostData"])
    drained = {
        name for pool, _, _ in change.replaced for name in pool["recommended"].get("removedNodes") or pool["nodeNames"]
    }
    for pod, _ in change.moves:
        if change.before[pod].name in drained and judge.has_local_data(pod) and f"{pod.space}/{pod.owner}" not in named:
            yield f"{pod.key} loses data that the answer does not name"


def shrinking(change):
    """If only some nodes are removed, each of the others keeps its pods."""
    for pool, old, new in change.replaced:
        if not (removed := pool["recommended"].get("removedNodes")):
            continue
        successors = dict(zip([node for node in old if node.name not in removed], new, strict=True))
        for pod, target in change.moves:
            if successors.get(change.before[pod], target) is not target:
                yield f"{pod.key} leaves a node that stays"


def jobs(change):
    for _, old, new in change.replaced:
        daemons = [pod.requests for pod, node in change.after.items() if node is new[0] and pod.kind == "DaemonSet"]
        for pod in change.finished:
            if (
                pod.spec["nodeName"] in {node.name for node in old}
                and model.total([*daemons, pod.requests]) - new[0].room
            ):
                yield f"{pod.key} cannot run again"


def machines(change):
    """A pool of real types must get a real type that can do its work, and save what the answer says."""
    for pool, old, new in change.replaced:
        if not (today := clouds.machine(old[0].labels[TYPE])):
            continue
        name, then = pool["name"], pool["recommended"]
        chosen = clouds.machine(then.get("instanceType", ""))
        if not chosen or (chosen.cores, chosen.gib) != (then["cpu"], then["memoryGiB"]):
            yield f"{name} gets the unknown machine {then.get('instanceType')}"
            continue
        share = len(new) * chosen.price / (len(old) * today.price)
        if share >= 1 or abs(share - then["cost"] / pool["current"]["cost"]) > 0.01:
            yield f"{name} really costs {share:.0%} of today"
        if ("arm" in today.traits) != ("arm" in chosen.traits) or "burstable" in chosen.traits - today.traits:
            yield f"{name} gets another kind of cores"
        if lost := today.traits - chosen.traits - {"burstable"}:
            yield f"{name} loses the disks {sorted(lost)}"


ROWS = {
    row: check
    for row, check in judge.ROWS.items()
    if row in ("valid", "nodes", "zones", "preferences", "platform", "nodeName", "crowding")
}
ROWS.update(pools=pools, headroom=headroom, data=data, shrinking=shrinking, jobs=jobs, machines=machines)


def broken_guarantees(items, answer, relax=()):
    change = Replacement(items, answer)
    return [
        f"{row}: {message}"
        for row, check in ROWS.items()
        if row not in relax
        for message in dict.fromkeys(check(change))
    ]
