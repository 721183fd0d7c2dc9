#!/usr/bin/env python3
"""plans_test.py BUILD_DIR: the plans of `simulate --consolidate` and `rebalance` keep their promises on random clusters.

Settings are environment variables:
  CLUSTERS  how many (default 25)
  SEED      the first seed (default 1). A seed alone decides its cluster, what is relaxed, and whether it is also shuffled
  PLUGIN    the program (default BUILD_DIR/cmd/kubectl-stowage/kubectl-stowage)
"""

import collections
import concurrent.futures
import functools
import json
import os
import pathlib
import random
import statistics
import subprocess
import sys
import tempfile
from typing import NamedTuple

import clusters
import judge
import model
import objects

PLANNERS = ("consolidate", "rebalance")
# A planner that does nothing keeps every promise.
LEAST_SHARE_WITH_MOVES = 0.5
# Fewer clusters, as in the replay of one seed, say nothing about that share.
ENOUGH_CLUSTERS = 10


class Outcome(NamedTuple):
    seed: int
    planner: str
    broken: list
    moves: int = 0
    cost_left: float = 1.0


class NoPlanError(Exception):
    pass


def relaxed(seed):
    chance = random.Random(f"relax {seed}")
    return sorted(chance.sample(judge.RELAXABLE, chance.randint(1, 3))) if seed % 4 == 0 else []


def configuration(relax):
    rebalancing = {"mode": "DryRun", "maxMovesPerNode": 1000, "maxMovesPerHour": 10000}
    if relax:
        rebalancing["relax"] = [word.capitalize() for word in relax]
    return json.dumps(
        {
            "apiVersion": "kubescheduler.config.k8s.io/v1",
            "kind": "KubeSchedulerConfiguration",
            "rebalancing": rebalancing,
        }
    )


def words(planner, relax, cluster, config):
    if planner == "rebalance":
        return ["rebalance", "--from", str(cluster), "--config", str(config), "-o", "json"]
    return [
        "simulate",
        "--consolidate",
        "--from",
        str(cluster),
        "-o",
        "json",
        *(["--relax", ",".join(relax)] if relax else []),
    ]


def plan_of(plugin, planner, items, relax):
    with tempfile.TemporaryDirectory(prefix="stowage-plans.") as folder:
        cluster, config = pathlib.Path(folder, "cluster.json"), pathlib.Path(folder, "config.json")
        cluster.write_text(json.dumps(objects.as_list(items)), encoding="utf-8")
        config.write_text(configuration(relax), encoding="utf-8")
        try:
            done = subprocess.run(
                [plugin, *words(planner, relax, cluster, config)],
                capture_output=True,
                text=True,
                timeout=60,
                check=False,
            )
        except subprocess.TimeoutExpired as error:
            raise NoPlanError("no answer within a minute") from error
    if done.returncode:
        raise NoPlanError(f"exit code {done.returncode}: {' '.join((done.stderr or done.stdout).split())[:400]}")
    return judge.Plan.of(json.loads(done.stdout))


def try_seed(plugin, seed):
    items, relax, outcomes = clusters.cluster(seed), relaxed(seed), []
    nodes = [model.Node(item) for item in items if item["kind"] == "Node"]
    for planner in PLANNERS:
        try:
            plan = plan_of(plugin, planner, items, relax)
            broken = judge.judge(items, plan, relax)
            if seed % 5 == 0:
                broken += judge.order(plan, plan_of(plugin, planner, clusters.shuffled(items, seed), relax))
        except NoPlanError as error:
            outcomes.append(Outcome(seed, planner, [judge.Broken("answer", str(error))]))
            continue
        left = sum(node.cost for node in nodes if node.name not in plan.gone) / sum(node.cost for node in nodes)
        outcomes.append(Outcome(seed, planner, broken, len(plan.moves), float(left)))
    return outcomes


def report_failure(plugin, outcome):
    seed, planner, relax, here = (
        outcome.seed,
        outcome.planner,
        relaxed(outcome.seed),
        pathlib.Path(__file__).resolve().parent,
    )
    rows = collections.defaultdict(list)
    for each in outcome.broken:
        rows[each.row].append(each.message)
    for row, messages in rows.items():
        print(
            f"FAILED seed {seed}, {planner}, {row}: {messages[0]}"
            + (f" (and {len(messages) - 1} more)" if messages[1:] else "")
        )
    print(f"  {here}/clusters.py {seed} > cluster.json" + ("  # and with --shuffled" if "order" in rows else ""))
    if planner == "rebalance":
        print(f"  echo '{configuration(relax)}' > config.json")
    print(f"  {plugin} {' '.join(words(planner, relax, 'cluster.json', 'config.json'))} > plan.json")
    print(f"  {here}/judge.py cluster.json plan.json" + (f" --relax {','.join(relax)}" if relax else ""), flush=True)


def summarize(planner, outcomes):
    """Whether the planner has passed."""
    moving = sum(each.moves > 0 for each in outcomes)
    print(
        f"{planner}: {moving} of {len(outcomes)} plans move pods; "
        f"they leave {100 * statistics.mean(each.cost_left for each in outcomes):.1f} % of the cost in the mean"
    )
    rows = collections.Counter(row for each in outcomes for row in {broken.row for broken in each.broken})
    if rows:
        print(
            f"FAILED {planner}, plans by broken row: {', '.join(f'{row} {count}' for row, count in sorted(rows.items()))}"
        )
    idle = len(outcomes) >= ENOUGH_CLUSTERS and moving < LEAST_SHARE_WITH_MOVES * len(outcomes)
    if idle:
        print(f"FAILED {planner}: fewer than {LEAST_SHARE_WITH_MOVES:.0%} of the plans move pods")
    return not rows and not idle


def main():
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    plugin = os.environ.get("PLUGIN") or str(pathlib.Path(sys.argv[1], "cmd/kubectl-stowage/kubectl-stowage"))
    first, outcomes = int(os.environ.get("SEED", "1")), []
    seeds = range(first, first + int(os.environ.get("CLUSTERS", "25")))
    with concurrent.futures.ProcessPoolExecutor(2) as pool:
        for done, of_seed in enumerate(pool.map(functools.partial(try_seed, plugin), seeds), 1):
            if done % 100 == 0:
                print(f"{done} of {len(seeds)} clusters", flush=True)
            outcomes += of_seed
            for outcome in of_seed:
                if outcome.broken:
                    report_failure(plugin, outcome)
    passed = [summarize(planner, [each for each in outcomes if each.planner == planner]) for planner in PLANNERS]
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
