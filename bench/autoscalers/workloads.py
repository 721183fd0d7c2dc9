"""Generates the workloads of a seed, and their changes during the day."""

import random
from typing import Any

import objects

Json = dict[str, Any]
NAMESPACE = "shop"
# Outages are counted by the value of this pod label.
KIND = "outage-kind"
LOAD_BY_SHIFT = {"evening": 0.6, "night": 0.3, "day": 1.0}
ROLLOUTS_PER_SHIFT = 3
# These times include the image pull. Most pods are quick, and one in ten is as slow as a large Java service.
START_SECONDS = (10, 10, 15, 15, 20, 30, 30, 45, 60, 120)
# With these, 9 of the 26 single replicas cannot surge, which is about their share in public charts.
CANNOT_SURGE = {f"single-{i}": "statefulset" for i in range(1, 5)} | {"single-5": "recreate"}
STABLE_POOL = "stable"
STABLE_TAINT = {"key": "example.com/stable", "effect": "NoSchedule"}


def pod_spec_of(workload: Json) -> Json:
    spec: Json = workload["spec"]["template"]["spec"]
    return spec


def spread(workload: Json, key: str, rule: str) -> None:
    pod_spec_of(workload)["topologySpreadConstraints"] = [
        {"maxSkew": 1, "topologyKey": key, "whenUnsatisfiable": rule, "labelSelector": workload["spec"]["selector"]}
    ]


class Workloads:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.items: list[Json] = []
        self.replicas: dict[str, int] = {}
        self.can_surge: list[str] = []
        names = [f"single-{i}" for i in range(22)]
        singles = [self.add(name, CANNOT_SURGE.get(name, "surge"), 1, (0.1, 0.25, 0.5, 1)) for name in names]
        pairs = [self.add(f"pair-{i}", "surge", 2, (0.25, 0.5, 1)) for i in range(8)]
        self.peaks = {f"scaled-{i}": self.random.randint(4, 10) for i in range(10)}
        scaled = [self.add(name, "surge", peak, (0.5, 1, 1.5, 2)) for name, peak in self.peaks.items()]
        for i in range(3):
            self.add(f"recreate-{i}", "recreate", 1, (0.25, 0.5))
        self.add("cache", "statefulset", 1, (0.5,))
        database = self.add("database", "statefulset", 3, (1,))

        term = {"topologyKey": objects.HOSTNAME, "labelSelector": database["spec"]["selector"]}
        pod_spec_of(database)["affinity"] = {
            "podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}
        }
        spread(scaled[0], objects.ZONE, "DoNotSchedule")
        spread(scaled[1], objects.ZONE, "ScheduleAnyway")
        spread(pairs[0], objects.HOSTNAME, "ScheduleAnyway")
        for each in singles[-2:]:
            pod_spec_of(each)["volumes"] = [{"name": "tmp", "emptyDir": {}}]
        self.items += [objects.budget(each["metadata"]["name"], 1) for each in (database, *pairs[::2], *scaled[::2])]
        self.items.append(objects.budget("single-0", 0))
        self.random.shuffle(self.items)
        self.start_seconds = {name: random.Random(f"{seed}{name}").choice(START_SECONDS) for name in self.replicas}

    def add(self, name: str, kind: str, replicas: int, core_choices: tuple[float, ...]) -> Json:
        cores = self.random.choice(core_choices)
        gib = cores * self.random.choice((1, 2, 4, 6))
        api_kind = "StatefulSet" if kind == "statefulset" else "Deployment"
        workload: Json = objects.workload(api_kind, name, cores, gib, replicas=replicas)
        workload["spec"]["template"]["metadata"]["labels"] = {"app": name, KIND: kind}
        if kind == "recreate":
            workload["spec"]["strategy"] = {"type": "Recreate"}
        if kind == "surge":
            self.can_surge.append(name)
        self.items.append(workload)
        self.replicas[name] = replicas
        return workload

    def move_to_stable_pool(self) -> None:
        """Follows docs/guides/savings.md for the single replicas that cannot surge."""
        for item in self.items:
            if item["spec"].get("replicas") == 1 and item["metadata"]["name"] not in self.can_surge:
                pod_spec_of(item).update(
                    nodeSelector={"karpenter.sh/nodepool": STABLE_POOL},
                    tolerations=[{"key": STABLE_TAINT["key"], "operator": "Exists"}],
                )

    def add_second_replicas(self) -> None:
        """Gives a budget and at least two replicas to each Deployment that can surge and has no budget yet."""
        budgets = {item["metadata"]["name"] for item in self.items if item["kind"] == "PodDisruptionBudget"}
        for item in list(self.items):
            name = item["metadata"]["name"]
            if name in self.can_surge and name not in budgets:
                item["spec"]["replicas"] = self.replicas[name] = max(2, item["spec"]["replicas"])
                self.items.append(objects.budget(name, 1))

    def pod_templates(self) -> list[Json]:
        """Returns one template for each pod of the peak load."""
        return [item["spec"]["template"] for item in self.items for _ in range(item["spec"].get("replicas", 0))]

    def scale(self, shift: str) -> dict[str, Json]:
        """Updates `replicas`, and returns patches of the spec by Deployment."""
        for name, peak in self.peaks.items():
            self.replicas[name] = max(2, round(peak * LOAD_BY_SHIFT[shift] * self.random.uniform(0.85, 1.15)))
        return {name: {"replicas": self.replicas[name]} for name in self.peaks}

    def roll_out(self, shift: str) -> dict[str, Json]:
        """Leaves out Deployments with Recreate, because their rollouts are outages by design."""
        patch = {"template": {"metadata": {"annotations": {"version": shift}}}}
        return dict.fromkeys(self.random.sample(self.can_surge, ROLLOUTS_PER_SHIFT), patch)
