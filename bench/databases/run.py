#!/usr/bin/env python3
"""Updates and drains each database recipe as a StatefulGroup and as a StatefulSet, while a client writes.

It prints how long the client could not write. One side runs at a time, and the machine should be idle. Each result is
added to the file of --out at once, and cases that are in this file do not run again. To repeat a case, delete its line.
bench/databases/README.md describes the method.
"""

import argparse
import contextlib
import itertools
import os
import pathlib
import signal
import sys
import time
import traceback

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[1:1] = [str(ROOT / "tests" / folder) for folder in ("integration/recipes", "integration", "tools")]
import leaders
import results
import routes
from api_server import wait_for
from cluster import Cluster
from results import GROUP, POLICIES, Case, Result
from situations import SITUATIONS
from workloads import PATIENCE, Group, StatefulSet, Workload, open_cluster, start_nodes
from writer import Writer

SYSTEMS = {"postgresql": "PostgreSQL", "valkey": "Valkey", "etcd": "etcd", "zookeeper": "ZooKeeper"}
SIDES = (GROUP, *POLICIES)
GAP = 0.1  # A longer time between two acknowledged writes counts as time without writes.
CALM_SECONDS = 3
POOL = "databases"
NAMESPACES = itertools.count()


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for flag, names in (("--systems", SYSTEMS), ("--situations", SITUATIONS), ("--sides", SIDES)):
        parser.add_argument(
            flag, nargs="+", choices=names, default=list(names), metavar="NAME", help=f"default: {' '.join(names)}"
        )
    parser.add_argument("--runs", type=int, default=1, help="of each case, each with another leader; default: 1")
    parser.add_argument("--build", type=pathlib.Path, default=ROOT / "build/dev", help="default: build/dev")
    parser.add_argument(
        "--out", type=pathlib.Path, default=ROOT / "build/databases.jsonl", help="default: build/databases.jsonl"
    )
    return parser.parse_args()


def first_leader(case: Case) -> int:
    """All sides of a case start with the same leader."""
    ordinals = leaders.possible_leaders(case.system)
    turn = case.run + list(SYSTEMS).index(case.system) + list(SITUATIONS).index(case.situation)
    return ordinals[turn % len(ordinals)]


def cpu_ticks() -> tuple[int, int]:
    """Returns the idle time and the total time of the machine."""
    ticks = [int(word) for word in pathlib.Path("/proc/stat").read_text().split()[1:9]]
    return ticks[3] + ticks[4], sum(ticks)


def take_gaps(writer: Writer) -> list[float]:
    pauses = writer.pauses
    writer.longest_pause()  # A gap that still lasts counts in full.
    gaps = [pause for pause in pauses if pause.seconds > GAP]
    for gap in gaps:
        until = time.strftime("%T", time.localtime(gap.end))
        print(f"    {type(writer).__name__}: {gap.seconds:.2f} s until {until} {gap.errors[:3]}", flush=True)
    return [round(gap.seconds, 3) for gap in gaps]


def measure(workload: Workload, case: Case) -> Result:
    ordinal = first_leader(case)
    leaders.place_leader(workload, ordinal)
    pods = workload.pods()
    with contextlib.ExitStack() as stack:
        writers = [routes.PodByPod(workload, pods[ordinal])]
        if case.side == GROUP:
            writers.append(stack.enter_context(routes.through_service(workload)))
        for writer in writers:
            stack.enter_context(writer.writing())
        led = stack.enter_context(leaders.following_leader(workload))
        time.sleep(CALM_SECONDS)
        for writer in writers:
            writer.longest_pause()
        began, (idle_before, total_before) = time.monotonic(), cpu_ticks()
        steps = SITUATIONS[case.situation][1](workload, pods[(ordinal + 1) % len(pods)])
        seconds, (idle, total) = time.monotonic() - began, cpu_ticks()
        gaps = [take_gaps(writer) for writer in writers]
    if workload.cluster.violations:
        raise AssertionError("\n".join(workload.cluster.violations))
    # A former primary of Valkey lacks the newest writes, and keeps its role until Sentinel demotes it.
    leaders.await_sync(workload)
    acknowledged = {number for writer in writers for number in writer.acknowledged}
    return Result(
        case=case,
        leaders=led,
        gaps=gaps[0],
        service_gaps=gaps[1] if case.side == GROUP else None,
        acknowledged=len(acknowledged),
        lost=len(acknowledged - workload.writer.read()),
        steps=steps,
        seconds=round(seconds, 1),
        idle=round((idle - idle_before) / (total - total_before), 2),
    )


def workload_of(cluster: Cluster, case: Case) -> Workload:
    kind = Group if case.side == GROUP else StatefulSet
    workload = kind(cluster, case.system, namespace=f"{case.system}-{case.side.lower()}-{next(NAMESPACES)}")
    workload.pool = POOL
    return workload


def run_side(cluster: Cluster, cases: list[Case], waiting: list[Case], out: pathlib.Path) -> None:
    """Runs the cases on one new database, and removes each from `waiting` when it starts."""
    workload = workload_of(cluster, cases[0])
    try:
        for case in cases:
            waiting.remove(case)
            print(f"{case.system} {case.situation} {case.side}, run {case.run} ({len(waiting)} more cases)", flush=True)
            if case == cases[0]:
                workload.create()
                if case.side == "OrderedReady":
                    workload.order_pods()
            results.record(out, measure(workload, case))
    finally:
        # Without a grace period, the leader of a StatefulSet does not try to switch over.
        workload.kubectl("delete", "--ignore-not-found", "--cascade=orphan")
        cluster.kubectl("delete", "pods", "--all", "--grace-period=1", "--wait=false", "-n", workload.namespace)
        wait_for("the pods are gone", lambda: not workload.pods(), PATIENCE)


def run_all(waiting: list[Case], build: pathlib.Path, out: pathlib.Path) -> None:
    os.environ.setdefault("TMPDIR", "/dev/shm")  # Otherwise the pauses of a shared disk count as time without writes.
    with contextlib.ExitStack() as stack:
        cluster = open_cluster(stack, build.resolve(), systems=[case.system for case in waiting])
        cluster.pool_size = 6  # Each of three members needs a second node in a round of drains.
        start_nodes([workload_of(cluster, case) for case in waiting])
        while waiting:
            first = waiting[0]
            side = [
                case for case in waiting if (case.system, case.side, case.run) == (first.system, first.side, first.run)
            ]
            try:
                run_side(cluster, side, waiting, out)
            except AssertionError:
                traceback.print_exc()
                cluster.violations.clear()


def main() -> None:
    given = parse_arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped"))  # This also stops the cluster.
    cases = [
        Case(system, situation, side, run)
        for run in range(1, given.runs + 1)
        for system in given.systems
        for side in given.sides
        for situation in given.situations
    ]

    def missing() -> list[Case]:
        done = {result.case for result in results.load(given.out)}
        return [case for case in dict.fromkeys(cases) if case not in done]

    if waiting := missing():
        run_all(waiting, given.build, given.out)
    measured = results.load(given.out)
    print("\nCells with a colon are StatefulGroup : StatefulSet. A row needs the results of all three sides.\n")
    comparisons = results.compare(measured, SYSTEMS, {name: title for name, (title, _) in SITUATIONS.items()})
    print(results.table_of_cases(comparisons))
    for field in ("system", "situation"):
        print(f"\n{results.table_of_sums(comparisons, field)}")
    if failed := missing():
        sys.exit(f"error: {len(failed)} cases did not end, as printed above. Run the same command to try them again.")
    if any(result.lost for result in measured if result.case.side == GROUP):
        sys.exit("error: a group has lost acknowledged writes.")


if __name__ == "__main__":
    main()
