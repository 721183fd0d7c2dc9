#!/usr/bin/env python3
"""Prints the random ordinary cluster of a seed as a List of Kubernetes objects.

Each trait is rare in a cluster, so that most clusters have a plan that moves pods, and common over a few dozen seeds.
"""

import argparse
import json
import random

import model
import objects
from objects import ARCH, HOST, OS, ZONE

SPACES = ("shop", "data", "tools")
FAMILIES = {"c": 2, "m": 4, "r": 8}  # GiB for each core
DEDICATED = {"key": "dedicated", "value": "batch", "effect": "NoSchedule"}
GPU_TAINT = {"key": objects.GPU, "value": "present", "effect": "NoSchedule"}
RETIRING = {"key": "retiring", "value": "true", "effect": "PreferNoSchedule"}


class Generator:
    def __init__(self, seed, size):
        self.chance = random.Random(seed)
        self.size = size or self.chance.randint(6, 30)
        self.zones = [f"zone-{letter}" for letter in "abc"[: self.chance.choice([1, 2, 3, 3, 3])]]
        self.items = [objects.namespace(name) for name in ("kube-system", *SPACES)]
        self.nodes, self.placement, self.used = [], {}, model.usage({})
        self.workloads = 0

    def one_in(self, times):
        return self.chance.randrange(times) == 0

    def add_pool(self, pool, count, cores, gib_per_core, gpus=0, labels=None, taints=()):
        first_zone, pods = self.chance.randrange(3), self.chance.choice([110, 110, 110, 29])
        # Clouds leave the pods less than the round figures.
        kept = self.chance.choice([0, 0.08])
        for i in range(count):
            own = {
                "pool": pool,
                "node.kubernetes.io/instance-type": f"{pool}.{cores}",
                ZONE: self.zones[(first_zone + i) % len(self.zones)],
            }
            item = objects.node(
                f"{pool}-{i}",
                cores - kept,
                cores * gib_per_core * (1 - kept),
                gpus,
                pods,
                {**own, **(labels or {})},
                taints,
            )
            self.items.append(item)
            self.nodes.append(model.Node(item))

    def add_nodes(self):
        chance, karpenter = self.chance, self.one_in(4)

        def managed(pool):
            if not karpenter or self.one_in(4):
                return {}
            return {objects.NODE_POOL: pool, objects.CAPACITY_TYPE: "reserved" if self.one_in(5) else "on-demand"}

        special = [
            ("gpu", 4, 16, {"gpus": chance.choice([1, 2, 4]), "taints": [GPU_TAINT] * self.one_in(3)}),
            ("arm", 5, 8, {"labels": {ARCH: "arm64"}}),
            ("windows", 7, 8, {"labels": {OS: "windows"}}),
            ("batch", 4, 8, {"taints": [DEDICATED]}),
            ("old", 6, 8, {"taints": [RETIRING]}),
            ("large", 4, 48, {}),
        ]
        for pool, rarity, cores, traits in special:
            count = 1 if pool == "large" else chance.randint(1, max(2, self.size // 6))
            if self.one_in(rarity) and len(self.nodes) + count <= self.size // 2:
                self.add_pool(
                    pool, count, cores, 4, **{**traits, "labels": {**traits.get("labels", {}), **managed(pool)}}
                )
        for left in range(chance.randint(2, 4), 0, -1):
            family = chance.choice("cmmr")
            pool = f"{family}{left}"
            self.add_pool(
                pool,
                (self.size - len(self.nodes)) // left,
                chance.choice([2, 4, 4, 8, 8, 16]),
                FAMILIES[family],
                labels=managed(pool),
            )

    def pool(self, name):
        return [node for node in self.nodes if node.labels["pool"] == name]

    def run(self, pod, node):
        self.placement[pod] = node
        self.used[node].update(pod.requests)

    def add_daemon_sets(self):
        everywhere = {"tolerations": [{"operator": "Exists"}]}
        templates = [objects.template("network-agent", 0.1, 0.125, **everywhere)]
        if self.one_in(2):
            logs = [{"name": "logs", "hostPath": {"path": "/var/log"}}]
            templates.append(
                objects.template(
                    "log-agent",
                    *self.chance.choice([(0, 0), (0.05, 0.25)]),
                    nodeSelector={OS: "linux"},
                    volumes=logs,
                    **everywhere,
                )
            )
        if self.pool("batch") and not self.one_in(3):
            templates.append(
                objects.template("batch-agent", 0.1, 0.125, nodeSelector={"pool": "batch"}, tolerations=[DEDICATED])
            )
        for template in templates:
            name = template["metadata"]["labels"]["app"]
            homes = [
                node for node in self.nodes if template["spec"].get("nodeSelector", {}).items() <= node.labels.items()
            ]
            owner = objects.controller("DaemonSet", "kube-system", name, template, len(homes))
            self.items.append(owner)
            for node in homes:
                self.items.append(objects.pod(owner, f"{name}-{node.name}", node.name))
                self.run(model.Pod(self.items[-1]), node)

    def rules(self, app, home):
        """Fields of the pod spec that `home` satisfies."""
        chance, spec, affinity = self.chance, {}, {}
        hard = [taint for taint in home.taints if taint["effect"] == "NoSchedule"]
        if hard:
            spec["tolerations"] = hard
        if self.one_in(2 if hard or home.labels[OS] == "windows" else 12):
            key = chance.choice(["pool", "pool", OS, ARCH, ZONE])
            spec["nodeSelector"] = {key: home.labels[key]}
        if self.one_in(8):
            affinity["podAntiAffinity"] = {
                model.REQUIRED: [objects.pod_term(app, chance.choice([HOST, HOST, HOST, ZONE]))]
            }
        elif self.one_in(8):
            term = objects.pod_term(app, chance.choice([HOST, HOST, ZONE]))
            affinity["podAntiAffinity"] = {
                model.PREFERRED: [{"weight": chance.choice([1, 50, 100]), "podAffinityTerm": term}]
            }
        elif self.one_in(25):
            term = objects.pod_term(f"app-{chance.randint(1, self.workloads)}", ZONE)
            affinity["podAffinity"] = {
                model.PREFERRED: [{"weight": 20, "podAffinityTerm": {**term, "namespaces": list(SPACES)}}]
            }
        if self.one_in(12):
            keys = chance.sample(["pool", ZONE], chance.randint(1, 2))
            affinity["nodeAffinity"] = {
                model.PREFERRED: [
                    {"weight": chance.randint(1, 100), "preference": objects.node_term(key, home.labels[key])}
                    for key in keys
                ]
            }
        if self.one_in(5):
            spec["topologySpreadConstraints"] = [
                objects.spreading(app, chance.choice([ZONE, ZONE, HOST]), chance.randint(1, 2), self.one_in(2))
            ]
        return {**spec, **({"affinity": affinity} if affinity else {})}

    def marks(self, wanted):
        if not wanted:
            return {objects.MOVABLE: "false"} if self.one_in(100) else {}
        return {objects.SAFE_TO_EVICT if self.one_in(5) else objects.MOVABLE: "true"}

    def add_workload(self, kind, template, replicas, candidates, shards=1, disk=None):
        """Places as many replicas as fit. The controller wants exactly those, so that no pod waits."""
        name, space = template["metadata"]["labels"]["app"], self.chance.choice(SPACES)
        draft, homes = objects.controller(kind, space, name, template, replicas, shards), []
        for i in range(replicas * shards):
            pod = model.Pod(objects.pod(draft, str(i), ""))
            nodes = list(model.feasible(pod, candidates, self.nodes, self.placement, self.used))
            if not nodes:
                break
            # As kube-scheduler does, prefer emptier nodes; but a cluster with a history is never quite even.
            homes.append(
                (pod, min(self.chance.choices(nodes, k=2), key=lambda node: model.size(self.used[node]) / node.cost))
            )
            self.run(*homes[-1])
        while len(homes) % shards:
            pod, node = homes.pop()
            del self.placement[pod]
            self.used[node].subtract(pod.requests)
        if not homes:
            return
        owner = objects.controller(kind, space, name, template, len(homes) // shards, shards)
        self.items.append(owner)
        for i, (_, node) in enumerate(homes):
            shard = i % shards if kind == "StatefulGroup" else None
            pod_name = f"{name}-{i}" if shard is None else f"{name}-{shard}-{i // shards}"
            claim = f"data-{pod_name}" if disk else None
            if claim:
                self.items += objects.bound_claim(space, claim, node.labels[ZONE] if disk == "zonal" else None)
            self.items.append(objects.pod(owner, pod_name, node.name, shard, claim))

    def next_name(self):
        self.workloads += 1
        return f"app-{self.workloads}"

    def add_service(self, busy, scale):
        chance, app, home = self.chance, self.next_name(), self.chance.choice(busy)
        kind = chance.choices(["ReplicaSet", "StatefulSet", "StatefulGroup"], [15, 4, 1])[0]
        replicas, shards = (
            (chance.choice([1, 3, 3, 5]), chance.randint(1, 3))
            if kind == "StatefulGroup"
            else (chance.randint(1, 9), 1)
        )
        cores = 0 if self.one_in(10) else scale * chance.choice([0.1, 0.1, 0.25, 0.25, 0.5, 0.5, 1, 2])
        spec, marked = self.rules(app, home), self.one_in(8) or (replicas == 1 and not self.one_in(5))
        disk = chance.choices([None, "zonal", "hostPath"], [5, 5, 1])[0] if kind != "ReplicaSet" else None
        if self.one_in(12):
            source = chance.choice(
                [{"hostPath": {"path": "/cache"}}, {"emptyDir": {}}, {"emptyDir": {"medium": "Memory"}}]
            )
            spec["volumes"], marked = [{"name": "cache", **source}], not self.one_in(3)
        if (disk == "hostPath" or "volumes" in spec) and not marked:
            replicas, shards = min(replicas, 3), 1
        # An image runs on one platform, whether or not its pod says so.
        candidates = [node for node in busy if all(node.labels[key] == home.labels[key] for key in (OS, ARCH))]
        if kind == "ReplicaSet" and self.one_in(30):
            spec["nodeName"], candidates, replicas, marked = home.name, [home], chance.randint(1, 2), True
        template = objects.template(
            app, cores, cores * chance.choice([1, 2, 4, 4, 8]), annotations=self.marks(marked), **spec
        )
        self.add_workload(kind, template, replicas, candidates, shards, disk)

    def add_job(self, cores, pods, candidates):
        template = objects.template(
            self.next_name(), cores, 2 * cores, annotations=self.marks(self.one_in(4)), restartPolicy="Never"
        )
        self.add_workload("Job", template, pods, candidates)

    def generate(self):
        chance = self.chance
        self.add_nodes()
        self.add_daemon_sets()
        idle = chance.sample(self.nodes, chance.choice([0, 0, 0, 1, 2]))
        if self.pool("batch") and self.one_in(3):
            idle += self.pool("batch")
        if self.pool("large") and not self.one_in(4):
            self.add_job(chance.choice([2, 8]), 1, self.pool("large"))
            idle += self.pool("large")
        busy = [node for node in self.nodes if node not in idle] or self.nodes
        if gpu_nodes := [node for node in busy if node.room[objects.GPU]]:
            template = objects.template(self.next_name(), 2, 8, 1, self.marks(self.one_in(2)), tolerations=[GPU_TAINT])
            self.add_workload("ReplicaSet", template, chance.randint(1, min(9, len(gpu_nodes) + 1)), gpu_nodes)
        for _ in range(chance.choice([0, 0, 1, 2])):
            self.add_job(0.5, chance.randint(1, 2), busy)
        wanted, scale = chance.uniform(0.25, 0.65) * sum(node.room["cpu"] for node in busy), chance.choice([1, 1, 2])
        # Bounded, as the last workloads may fit nowhere.
        for _ in range(4 * self.size):
            if len(self.placement) >= 10 * self.size or sum(self.used[node]["cpu"] for node in busy) >= wanted:
                break
            self.add_service(busy, scale)
        return self.items


def cluster(seed, size=None):
    """The objects of a cluster of `size` nodes (default: 6 to 30), with up to about ten pods for each node."""
    return Generator(seed, size).generate()


def shuffled(items, seed):
    return random.Random(seed).sample(items, len(items))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seed", type=int)
    parser.add_argument("--nodes", type=int, help="default: 6 to 30")
    parser.add_argument("--shuffled", action="store_true", help="in the other order that plans_test.py tries")
    arguments = parser.parse_args()
    items = cluster(arguments.seed, arguments.nodes)
    print(json.dumps(objects.as_list(shuffled(items, arguments.seed) if arguments.shuffled else items)))


if __name__ == "__main__":
    main()
