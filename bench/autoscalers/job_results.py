"""The records of an hour of CI jobs, and the tables that compare its pools. Times are seconds since its start."""

import dataclasses
import json
import pathlib
import statistics

# The keys name each policy's NodePool, taint and namespace.
TITLES = {"stowage": "Stowage", "most-allocated": "`MostAllocated`", "spreading": "kube-scheduler's default"}
TIE = 0.05
# A job that waits longer than this has waited for capacity, and not only for its scheduler.
LONG_WAIT_SECONDS = 10
LATE_SECONDS = 5


@dataclasses.dataclass
class JobRecord:
    pool: str
    start: float
    duration: float
    node: str = ""
    created: float | None = None
    bound: float | None = None
    ended: float | None = None


@dataclasses.dataclass
class NodeRecord:
    pool: str
    launched: float
    name: str = ""
    ready: float | None = None
    removed: float | None = None


def node_hours(nodes: list[NodeRecord], end: float) -> float:
    return sum(max(0, min(node.removed or end, end) - node.launched) for node in nodes) / 3600


def compare(hours: float, other: float) -> str:
    change = hours / other - 1
    return f"{100 * change:+.1f} %{' (a tie)' if abs(change) <= TIE else ''}"


def waits(jobs: list[JobRecord]) -> list[str]:
    seconds = sorted(job.bound - job.start for job in jobs if job.bound is not None)
    share = statistics.mean(each > LONG_WAIT_SECONDS for each in seconds)
    return [f"{statistics.mean(seconds):.1f} s", f"{100 * share:.0f} %", f"{seconds[-1]:.0f} s"]


def lateness(jobs: list[JobRecord]) -> list[float]:
    """Returns how long after its time the player had created or ended each pod."""
    late = [job.created - job.start for job in jobs if job.created is not None]
    return late + [job.ended - job.bound - job.duration for job in jobs if job.bound and job.ended]


def pace(jobs: list[JobRecord], nodes: list[NodeRecord]) -> list[str]:
    """Shows whether Karpenter and the player treated a pool like the others."""
    ready = [node.ready - node.launched for node in nodes if node.ready]
    empty = [
        node.removed - max((job.ended for job in jobs if job.node == node.name and job.ended), default=node.ready)
        for node in nodes
        if node.ready and node.removed
    ]
    medians = [f"{statistics.median(each):.0f} s" if each else "none" for each in (ready, empty)]
    late = lateness(jobs)
    return [*medians, f"{statistics.mean(late):.2f} s", f"{max(late):.1f} s"]


def print_table(columns: list[str], rows: dict[str, list[str]]) -> None:
    print("\n| policy |", " | ".join(columns), "|")
    print("|---" * (len(columns) + 1) + "|")
    for pool, cells in rows.items():
        print(f"| {TITLES[pool]} |", " | ".join(cells), "|")


def print_tables(file: pathlib.Path) -> None:
    result = json.loads(file.read_text())
    jobs = {pool: [JobRecord(**each) for each in result["jobs"] if each["pool"] == pool] for pool in TITLES}
    nodes = {pool: [NodeRecord(**each) for each in result["nodes"] if each["pool"] == pool] for pool in TITLES}
    hours = {pool: node_hours(nodes[pool], result["seconds"]) for pool in TITLES}
    print(f"{result['trace']}, hour {result['hour']}: {len(jobs['stowage'])} jobs in {result['seconds']} seconds")
    costs = {}
    for pool, own in hours.items():
        others = ["" if other == pool else compare(own, hours[other]) for other in ("spreading", "most-allocated")]
        launched = sum(node.launched < result["seconds"] for node in nodes[pool])
        costs[pool] = [f"{own:.2f}", *others, str(launched), *waits(jobs[pool])]
    columns = ["node-hours", "against the default", "against `MostAllocated`", "nodes launched"]
    print_table([*columns, "mean wait", f"jobs that wait over {LONG_WAIT_SECONDS} s", "longest wait"], costs)
    columns = ["launch to ready", "empty to removed", "player's mean delay", "player's longest delay"]
    print_table(columns, {pool: pace(jobs[pool], nodes[pool]) for pool in TITLES})
    if late := sum(seconds > LATE_SECONDS for each in jobs.values() for seconds in lateness(each)):
        print(f"warning: {late} pods were created or ended over {LATE_SECONDS} seconds late. Was the machine busy?")
