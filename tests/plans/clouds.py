"""Real machine types, and clusters that consist of them. The checker takes these prices as the true ones.

They are written in the clouds' own terms, and do not come from Stowage's table: AWS and Azure price a size, and Google
prices cores and memory.
"""

import re
from typing import NamedTuple

import clusters
import model
import objects
from sizing_inputs import TYPE, workload

NODE_GROUP = "eks.amazonaws.com/nodegroup"
# The prices of the size "large" in us-east-1, for the series c, m and r.
AWS = {
    "5": (0.085, 0.096, 0.126),
    "6a": (0.0765, 0.0864, 0.1134),
    "6i": (0.085, 0.096, 0.126),
    "6g": (0.068, 0.077, 0.1008),
}
AWS_SIZES = {"large": (2, 29), "xlarge": (4, 58), "2xlarge": (8, 58), "4xlarge": (16, 110), "8xlarge": (32, 110)}
BURSTABLE_GIB_PRICES = {"t3": 0.0104, "t3a": 0.0094}
BURSTABLE_SIZES = {"medium": (2, 4, 17), "large": (2, 8, 35), "xlarge": (4, 16, 58), "2xlarge": (8, 32, 58)}
# The prices of a core and a GiB in us-central1, the share that is paid for a whole month, and the GiB for each core.
GOOGLE = {
    "e2": (0.021811, 0.002923, 1, (1, 4, 8), "pd"),
    "n1": (0.031611, 0.004237, 0.7, (0.9, 3.75, 6.5), "pd"),
    "n2": (0.031611, 0.004237, 0.8, (1, 4, 8), "pd hyperdisk"),
    "n2d": (0.027502, 0.003686, 0.8, (1, 4, 8), "pd"),
    "n4": (0.03119, 0.00354, 1, (2, 4, 8), "hyperdisk"),
}
# The GiB and the price of the size with two cores in eastus.
AZURE = {
    "F{}s_v2": (4, 0.0846),
    "D{}s_v3": (8, 0.096),
    "E{}s_v3": (16, 0.126),
    "D{}lds_v5": (4, 0.096),
    "D{}ds_v5": (8, 0.113),
    "E{}ds_v5": (16, 0.144),
    "D{}ads_v5": (8, 0.103),
    "E{}ads_v5": (16, 0.131),
    "B{}ms": (8, 0.0832),
}


class Machine(NamedTuple):
    cores: int
    gib: float
    price: float
    traits: set
    eks_pods: int = 110


def _machines():
    for family, prices in AWS.items():
        for letter, ratio, price in zip("cmr", (2, 4, 8), prices, strict=True):
            for size, (cores, pods) in AWS_SIZES.items():
                traits = {"arm"} if "g" in family else set()
                yield f"{letter}{family}.{size}", Machine(cores, cores * ratio, price * cores / 2, traits, pods)
    for series, price in BURSTABLE_GIB_PRICES.items():
        for size, (cores, gib, pods) in BURSTABLE_SIZES.items():
            yield f"{series}.{size}", Machine(cores, gib, gib * price, {"burstable"}, pods)
    for cores in (2, 4, 8, 16, 32):
        for series, (core, gib, paid, ratios, disks) in GOOGLE.items():
            for kind, ratio in zip(("highcpu", "standard", "highmem"), ratios, strict=True):
                price = paid * cores * (core + ratio * gib)
                yield f"{series}-{kind}-{cores}", Machine(cores, cores * ratio, price, set(disks.split()))
        for name, (gib, price) in AZURE.items():
            traits = {"premium", "local", *["burstable"] * name.startswith("B")}
            yield "Standard_" + name.format(cores), Machine(cores, gib * cores / 2, price * cores / 2, traits)
    yield "e2-medium", Machine(2, 4, 0.033503, {"burstable", "pd"})
    yield "Standard_B2s", Machine(2, 4, 0.0416, {"burstable", "premium", "local"})
    yield "Standard_DS2_v2", Machine(2, 7, 0.146, {"premium", "local"})


MACHINES = dict(_machines())
machine = MACHINES.get


def node(name, kind, reserved=0, labels=None, taints=()):
    real = MACHINES[kind]
    labels = {
        TYPE: kind,
        **({NODE_GROUP: (labels or {}).get("pool", "general")} if "." in kind else {}),
        **(labels or {}),
    }
    return objects.node(name, real.cores - reserved, real.gib * (1 - reserved), 0, real.eks_pods, labels, taints)


def pool(kind, count, pods, labels=None, prefix="w"):
    """Each node runs one replica of each of `pods`, which are pairs of cores and GiB."""
    names = [f"{prefix}{number}" for number in range(count)]
    items = [*(node(name, kind, labels=labels) for name in names), objects.namespace("shop")]
    for number, size in enumerate(pods):
        items += workload("ReplicaSet", f"{prefix}app{number}", names, *size)
    return items


def finished_job(name, home, cores, gib):
    _, pod = workload("Job", name, [home], cores, gib, restartPolicy="Never")
    return [{**pod, "status": {"phase": "Succeeded"}}]


class CloudGenerator(clusters.Generator):
    def __init__(self, seed):
        super().__init__(seed, None)
        self.cloud = (r"\.", "-", "_")[seed % 3]

    def add_pool(self, pool, count, cores, gib_per_core, gpus=0, labels=None, taints=()):
        is_arm = (labels or {}).get(objects.ARCH) == "arm64"
        kinds = [
            name
            for name, each in MACHINES.items()
            if re.search(self.cloud, name) and each.cores == cores and ("arm" in each.traits) == is_arm
        ]
        if gpus or not kinds:
            super().add_pool(pool, count, cores, gib_per_core, gpus, labels, taints)
            return
        (kind,) = self.chance.choices(kinds, [4 if "burstable" in MACHINES[each].traits else 1 for each in kinds])
        for i in range(count):
            own = {"pool": pool, objects.ZONE: self.zones[i % len(self.zones)], **(labels or {})}
            self.items.append(node(f"{pool}-{i}", kind, 0.08, own, taints))
            self.nodes.append(model.Node(self.items[-1]))

    def generate(self):
        super().generate()
        for home in self.chance.sample(self.nodes, self.chance.randint(0, 2)):
            share = self.chance.uniform(0.2, 0.7)
            size = share * home.room["cpu"] / 1000, share * home.room["memory"] / model.GI
            self.items += finished_job(self.next_name(), home.name, *size)
        return self.items


def cluster(seed):
    """Returns a random cluster of one cloud, with burstable types, volumes and finished Jobs."""
    return CloudGenerator(seed).generate()
