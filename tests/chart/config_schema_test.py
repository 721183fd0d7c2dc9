#!/usr/bin/env python3
"""Compares what Helm and the scheduler say about configurations with one mistake or one unusual value.

tests/chart/config_schema_test.py BUILD
"""

import concurrent.futures
import copy
import json
import pathlib
import sys
import tempfile
import unittest

import chart
import yaml

SCHEDULER = pathlib.Path(sys.argv.pop(1)).resolve() / "cmd/scheduler/stowage-scheduler"
HELMS = chart.helms()
HEADER = {"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration"}
SAMPLE = yaml.safe_load(pathlib.Path(__file__).with_name("every_field.yaml").read_text())
UNUSUAL = """
rebalancing:
  relax: [zone, HEADROOM]
  nodeSelector: {pool: 1}
  minPodAge: 0
  interval: +1.5h
  windows: [{days: [su, WEDNESDAY, thurs], start: "7:5", end: "24:00"}]
  mode: null
gangs: {holdTimeout: "0"}
clientConnection: {qps: -1.5}
podMaxBackoffSeconds: 20.0
profiles:
- schedulerName: a.b
  plugins: {score: {disabled: [{name: "*"}], enabled: [{name: Random}]}}
  pluginConfig:
  - {name: NodeName}
  - {name: Random, args: {seed: 9000000000000000, best: ImageLocality}}
  - {name: NodeResourcesFit, args: {kind: NodeResourcesFitArgs, scoringStrategy: {type: ""}}}
  - {name: Packing, args: {nodePrices: [{capacityType: On-Demand, price: 0.5}]}}
"""


def scheduler_accepts(config):
    """The scheduler reads its configuration first, and then fails to find the kubeconfig."""
    with tempfile.TemporaryDirectory() as folder:
        given, absent = pathlib.Path(folder, "given"), pathlib.Path(folder, "absent")
        given.write_text(json.dumps(HEADER | config))
        return str(absent) in chart.command(SCHEDULER, "--config", given, "--kubeconfig", absent, check=False).stderr


def helm_refusal(helm, config, *flags):
    values = json.dumps({"scheduler": {"config": config}, "operator": {"enabled": False}})
    done = chart.command(helm, "template", chart.CHART, *chart.KUBE, "-f", "-", *flags, stdin=values, check=False)
    return done.stderr if done.returncode else ""


def paths_in(tree, path=()):
    items = tree.items() if isinstance(tree, dict) else enumerate(tree) if isinstance(tree, list) else ()
    for key, below in items:
        yield (*path, key), below
        yield from paths_in(below, (*path, key))


def mistakes_in(config):
    """Yields the path of a mistake, the word that names it, and the configuration."""
    for path, value in paths_in(config):
        key = path[-1]
        wrong = {bool: ["maybe"], int: [-7, "many"], float: ["much"], str: [f"{value}_x", 7]}.get(type(value), ["x"])
        for each in [*wrong, None] if isinstance(key, str) else wrong:
            changed = parent = copy.deepcopy(config)
            for step in path[:-1]:
                parent = parent[step]
            if each is None:
                parent[f"{key}z"] = parent.pop(key)
            else:
                parent[key] = each
            yield path, f"{key}z" if each is None else str(key), changed


class ConfigSchema(unittest.TestCase):
    def test_unusual_values_still_install(self):
        for config in (yaml.safe_load(UNUSUAL), SAMPLE):
            self.assertTrue(scheduler_accepts(config))
            self.assertEqual([helm_refusal(helm, config) for helm in HELMS.values()], ["", ""])

    def test_a_configuration_that_is_not_used_is_not_checked(self):
        for flag in ("--set=scheduler.existingConfigMap=mine", "--set=scheduler.enabled=false"):
            self.assertEqual([helm_refusal(helm, {"typo": 1}, flag) for helm in HELMS.values()], ["", ""])

    def test_helm_refuses_a_mistake_if_and_only_if_the_scheduler_does(self):
        def disagreement(numbered):
            number, (path, word, config) = numbered
            refusal = helm_refusal(list(HELMS.values())[number % 2], config)
            if scheduler_accepts(config):
                return refusal and (path, refusal)
            return word not in refusal and (path, word, refusal or "Helm accepts it")

        mistakes = list(mistakes_in(SAMPLE))
        self.assertGreater(len(mistakes), 300)
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            self.assertEqual(list(filter(None, pool.map(disagreement, enumerate(mistakes)))), [])


if __name__ == "__main__":
    unittest.main()
