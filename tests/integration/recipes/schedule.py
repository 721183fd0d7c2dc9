"""Which faults a run brings, in which order. A schedule is a text, so that a failed one can be run again."""

import itertools
import random
from typing import NamedTuple

# Seconds that each kind of fault may last. Sentinel gives a primary up after 5 s, ZooKeeper after 10 s and Patroni after 20 s.
KINDS = {
    "kill": [0],
    "freeze": [3, 6, 7, 11, 22, 35],
    "node-lost": [0],
    "volume-emptied": [0, 8],
    "volume-lost": [0],
    "power-loss": [0, 5, 15],
    "operator-away": [15, 30],
    "api-away": [8, 30],
    "agents-unreachable": [30],
}
OPERATIONS = ["none", "rollout", "drain", "scale-out", "scale-in"]
# partitions.py has the shapes. No client can write in "all", so it lasts beyond the two minutes after which a condition must say so.
PARTITIONS = """
    partition/leader/30/3-members/0 partition/followers/12/3-members/0 partition/bridge/15/3-members/0
    partition/zone/35/3-members/0 partition/all/125/3-members/0
    partition/minority/45/5-members/0 partition/followers/12/5-members/0 partition/bridge/15/5-members/0
    partition/zone/35/5-members/0 partition/leader/7/5-members/0
"""


class Fault(NamedTuple):
    kind: str
    # leader or follower. For power-loss the order of return, such as bfl: the member that is behind, the followers, the leader.
    # For partition its shape. During a drain of Valkey, successor is the member that has just taken over.
    target: str
    seconds: int  # for power-loss: between two returns
    during: str  # one of OPERATIONS, or N-members: the group is at rest with that size
    delay: int  # seconds after that operation has begun

    def __str__(self) -> str:
        return "/".join(str(field) for field in self)


def parse(text: str) -> list[Fault]:
    fields = [word.split("/") for word in text.split()]
    return [Fault(kind, target, int(seconds), during, int(delay)) for kind, target, seconds, during, delay in fields]


def generate(seed: int, count: int) -> list[Fault]:
    """Nine faults in a row have every kind, and 45 have every kind during every operation."""
    rng = random.Random(seed)
    kinds = rng.sample(list(KINDS), len(KINDS))
    faults = []
    for kind, during in itertools.islice(zip(itertools.cycle(kinds), itertools.cycle(OPERATIONS)), count):
        target = "leader" if kind.endswith("-away") else rng.choice(["leader", "leader", "follower"])
        if kind == "power-loss":
            target = "".join(rng.sample("bfl", 3))
        faults.append(
            Fault(kind, target, rng.choice(KINDS[kind]), during, 0 if during == "none" else rng.randrange(12))
        )
    return faults
