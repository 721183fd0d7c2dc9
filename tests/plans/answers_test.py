#!/usr/bin/env python3
"""answers_test.py BUILD_DIR: on random clusters the headline of --compare, its table and --consolidate agree, and fit 80 columns.

Settings are environment variables:
  CLUSTERS  how many (default 8)
  SEED      the first seed (default 1)
"""

import concurrent.futures
import json
import os
import pathlib
import random
import re
import subprocess
import sys
import tempfile
import unittest

import clusters
import objects

PLUGIN = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev", "cmd/kubectl-stowage/kubectl-stowage")
WIDTH = 80


def simulate(*words):
    return subprocess.run(
        [PLUGIN, "simulate", *words],
        capture_output=True,
        text=True,
        check=True,
        env={**os.environ, "COLUMNS": str(WIDTH)},
    ).stdout


def answers(seed):
    """--compare as text and --consolidate as JSON, with prices. Every third cluster has pods of kube-system."""
    text, chance = json.dumps(objects.as_list(clusters.cluster(seed))), random.Random(seed)
    with tempfile.TemporaryDirectory(prefix="stowage-answers.") as folder:
        cluster, prices = pathlib.Path(folder, "cluster.json"), pathlib.Path(folder, "prices.csv")
        cluster.write_text(
            text.replace('"namespace": "tools"', '"namespace": "kube-system"') if seed % 3 == 0 else text,
            encoding="utf-8",
        )
        header, *rows = simulate("--price-template", "--from", cluster).splitlines()
        prices.write_text(
            "\n".join([header, *(f"{row}{chance.uniform(0.1, 2):.2f}" for row in rows)]), encoding="utf-8"
        )
        words = ("--from", cluster, "--prices", prices)
        return simulate("--compare", "--details", *words), json.loads(simulate("--consolidate", "-o", "json", *words))


class Answers(unittest.TestCase):
    def check(self, text, plan):
        self.assertEqual(
            [line for line in text.splitlines() if len(line) > WIDTH and not line.lstrip().startswith("kubectl ")], []
        )
        text = re.sub(r"(?<=\d),(?=\d{3})", "", text)
        headline = " ".join(text.split("\n\n")[0].split())
        rows = {
            found[1]: (int(found[2]), float(found[3]))
            for found in re.finditer(r"^(\S.*?)  +(\d+)  +([\d.]+)  +[\d.]+ %", text, re.MULTILINE)
        }
        workers = plan["workers"]

        def agree(row, nodes, money):
            self.assertEqual(rows[row][0], workers["nodes"] - nodes, row)
            self.assertAlmostEqual(rows[row][1], workers["costPerMonth"] - money, delta=1.01, msg=row)

        prose = " ".join(text.split())

        def figure(pattern):
            found = re.search(pattern, prose)
            return (int(found["nodes"]), float(found["money"])) if found else (0, 0)

        now = figure(r"ave (?P<money>[\d.]+) a month \([\d.]+ %\) by draining and removing (?P<nodes>\d+) node")
        self.assertEqual(now[0], len(plan["steps"]))
        self.assertAlmostEqual(now[1], plan["saving"]["costPerMonth"], delta=0.51)
        if promised := re.match(r"You can save (.*?%\))", headline):
            self.assertIn(f"1. Save {promised[1]}", prose)
        agree("after the plan", *now)
        agree("Stowage, Consolidate", *figure(r"placement saves (?P<money>[\d.]+) a month .*?: (?P<nodes>\d+) node"))
        automatic = re.search(r"the rebalancer saves ([\d.]+) a month", headline)
        self.assertAlmostEqual(
            float(automatic[1]) if automatic else 0, plan["savingByRebalancer"]["costPerMonth"], delta=0.51
        )
        if "kube-system" in headline:
            self.assertIn("kube-system", [move["namespace"] for step in plan["steps"] for move in step["moves"]])
        for gain in re.findall(r"[Ss]ave ([\d.]+) a month \([\d.]+ %\) if you", prose):
            self.assertGreater(float(gain), now[1])

    def test_the_headline_the_table_and_the_plan_agree(self):
        first = int(os.environ.get("SEED", "1"))
        seeds = range(first, first + int(os.environ.get("CLUSTERS", "8")))
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            for seed, (text, plan) in zip(seeds, pool.map(answers, seeds), strict=True):
                with self.subTest(seed=seed):
                    self.check(text, plan)


if __name__ == "__main__":
    unittest.main()
