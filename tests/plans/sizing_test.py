#!/usr/bin/env python3
"""sizing_test.py BUILD_DIR: `simulate --right-size` keeps the guarantees of plans, and comes close to the optimum.

The environment variables CLUSTERS (default 20) and SEED (default 1) choose the random clusters.
"""

import functools
import json
import os
import pathlib
import random
import statistics
import subprocess
import sys
import tempfile
import unittest

import clouds
import clusters
import objects
import sizing_judge
from plans_test import relaxed
from sizing_inputs import TYPE, node_types, workload, write_prices

FIRST_SEED = int(os.environ.get("SEED", "1"))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get("CLUSTERS", "20")))
DAEMON_CORES, DAEMON_GIB = 0.25, 0.5


def right_size(items, types=(), relax=()):
    with tempfile.TemporaryDirectory(prefix="stowage-sizing.") as folder:
        command = [
            PLUGIN,
            "simulate",
            "--right-size",
            "--from",
            "-",
            "-o",
            "json",
            *(f"--relax={each}" for each in relax),
        ]
        if types:
            command += ["--prices", write_prices(pathlib.Path(folder, "prices.csv"), types)]
        done = subprocess.run(
            command, input=json.dumps(objects.as_list(items)), capture_output=True, text=True, check=False
        )
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def can_pack(pods, node_type, count):
    """Tries every assignment of the pods, which are pairs of cores and GiB."""
    pods = sorted(pods, reverse=True)

    @functools.cache
    def place(first, free):
        if first == len(pods):
            return True
        if any(sum(pod[i] for pod in pods[first:]) > sum(node[i] for node in free) for i in (0, 1)):
            return False
        cores, gib = pods[first]
        return any(
            place(first + 1, tuple(sorted((*free[:i], (node[0] - cores, node[1] - gib), *free[i + 1 :]))))
            for i, node in enumerate(free)
            if cores <= node[0] and gib <= node[1]
        )

    return place(0, ((node_type.cores - DAEMON_CORES, node_type.gib - DAEMON_GIB),) * count)


def small_pool(seed):
    """Returns the objects and the pod sizes of a pool that is at most half full."""
    chance = random.Random(seed)
    today = chance.choice([each for each in node_types() if each.cores in (8, 16)])
    names = [f"node-{number}" for number in range(chance.randint(3, 6))]
    items = [objects.namespace("shop"), *workload("DaemonSet", "agent", names, DAEMON_CORES, DAEMON_GIB)]
    pods, ratios = [], chance.choice([(1, 2), (1, 2, 4, 8), (4, 8)])
    for name in names:
        items.append(objects.node(name, today.cores, today.gib, labels={TYPE: today.name}))
        cores_left, gib_left = today.cores / 2 - DAEMON_CORES, today.gib / 2 - DAEMON_GIB
        for cores in [0.25, *chance.choices([0.25, 0.5, 1, 1.5, 2, 3], k=3)]:
            gib = cores * chance.choice(ratios)
            if cores <= cores_left and gib <= gib_left:
                cores_left, gib_left = cores_left - cores, gib_left - gib
                items += workload("ReplicaSet", f"app-{len(pods)}", [name], cores, gib)
                pods.append((cores, gib))
    return items, pods


class Sizing(unittest.TestCase):
    def test_recommendations_keep_the_guarantees(self):
        self.check_clusters(clusters.cluster)

    def test_real_types_keep_the_guarantees_and_are_cheaper(self):
        self.check_clusters(clouds.cluster)

    def check_clusters(self, generate):
        pools, savings = 0, []
        for seed in SEEDS:
            with self.subTest(seed=seed):
                items, relax = generate(seed), relaxed(seed)
                answer = right_size(items, relax=relax)
                self.assertEqual(sizing_judge.broken_guarantees(items, answer, relax), [])
                if seed % 5 == 0:
                    self.assertEqual(right_size(clusters.shuffled(items, seed), relax=relax)["pools"], answer["pools"])
                pools += sum("recommended" in pool for pool in answer["pools"])
                savings.append(answer["saving"]["shareOfCost"])
        print(f"{len(SEEDS)} clusters: {pools} recommendations save {statistics.mean(savings):.1%} on average")
        self.assertGreaterEqual(pools, len(SEEDS) // 2, "recommending nothing keeps every guarantee")

    def test_small_pools_cost_little_more_than_the_optimum(self):
        excess = []
        for seed in SEEDS:
            items, pods = small_pool(seed)
            spare = seed % 2
            (pool,) = right_size(items, node_types(), () if spare else ["headroom"])["pools"]
            options = sorted(
                ((count + spare) * each.price, each, count)
                for each in node_types()
                for count in range(1, len(pods) + 1)
            )
            optimum = next(cost for cost, each, count in options if can_pack(pods, each, count))
            excess.append(pool.get("recommended", pool["current"])["cost"] / optimum - 1)
        print(f"{len(SEEDS)} pools cost {statistics.mean(excess):.1%} more than the optimum, at most {max(excess):.1%}")
        self.assertGreater(min(excess), -1e-9)
        self.assertLessEqual(statistics.mean(excess), 0.05)

    def test_the_judge_notices_wrong_machines(self):
        items = clouds.pool("n4-standard-8", 4, [(0.1, 0.5)])
        answer = right_size(items)
        answer["pools"][0]["recommended"].update(instanceType="e2-standard-32", cpu=32, memoryGiB=128)
        broken = str(sizing_judge.broken_guarantees(items + clouds.finished_job("nightly", "w0", 7, 1), answer))
        for message in ("really costs", "loses the disks", "cannot run again"):
            self.assertIn(message, broken)

    def test_the_judge_notices_wrong_answers(self):
        items, _ = small_pool(1)
        answer = right_size(items, node_types(), ["headroom"])
        self.assertIn("headroom", str(sizing_judge.broken_guarantees(items, answer)))
        answer["pools"][0]["recommended"]["allocatable"]["cpu"] = "300m"
        self.assertIn("too little of cpu", str(sizing_judge.broken_guarantees(items, answer)))
        answer["pools"][0]["placement"][0]["pods"].pop()
        self.assertIn("moves 0 times", str(sizing_judge.broken_guarantees(items, answer)))


if __name__ == "__main__":
    PLUGIN = pathlib.Path(sys.argv.pop(1)) / "cmd/kubectl-stowage/kubectl-stowage"
    unittest.main()
