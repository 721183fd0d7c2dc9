#!/usr/bin/env python3
"""prices_test.py BUILD_DIR: price lists are read as downloaded, and the rebalancer gets the same prices."""

import json
import pathlib
import subprocess
import sys
import tempfile
import textwrap
import unittest

import objects
from sizing_inputs import TYPE, workload

# In each, a Linux node of type box costs 0.2 on demand and 0.02 as a spot node. A Windows node costs 0.4.
EXPORTS = {
    "Azure": """currencyCode,retailPrice,unitPrice,meterName,productName,unitOfMeasure,type,armSkuName
        USD,0.2,0.2,B4,B Series,1 Hour,Consumption,box
        USD,0.02,0.02,B4 Spot,B Series,1 Hour,Consumption,box
        USD,0.04,0.04,B4 Low Priority,B Series,1 Hour,Consumption,box
        USD,0.4,0.4,B4,B Series Windows,1 Hour,Consumption,box
        USD,0.2,0.2,B4,B Series Windows,1 Hour,DevTestConsumption,box
        USD,0.3,0.3,B4,B Series Cloud Services,1 Hour,Consumption,box
        USD,999,999,B4,B Series,1 Hour,Reservation,box""",
    "AWS": """SKU,TermType,Unit,PricePerUnit,LeaseContractLength,Instance Type,Tenancy,Operating System,CapacityStatus,Pre Installed S/W
        A,OnDemand,Hrs,0.2,,box,Shared,Linux,Used,NA
        B,Spot,Hrs,0.02,,box,Shared,Linux,Used,NA
        C,OnDemand,Hrs,0.4,,box,Shared,Windows,Used,NA
        D,OnDemand,Hrs,0.3,,box,Shared,Red Hat Enterprise Linux with HA,Used,NA
        E,OnDemand,Hrs,0.9,,box,Shared,Linux,Used,SQL Web
        F,OnDemand,Hrs,0.22,,box,Dedicated,Linux,Used,NA
        G,OnDemand,Hrs,0.0000,,box,Shared,Linux,AllocatedCapacityReservation,NA
        H,Reserved,Quantity,999,1yr,box,Shared,Linux,Used,NA
        I,OnDemand,GB-Mo,0.08,,,,,,""",
}


class Prices(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="stowage-prices.")))

    def save(self, *nodes):
        pods = workload("ReplicaSet", "web", [node["metadata"]["name"] for node in nodes], 0.1, 0.1)
        (self.folder / "cluster.json").write_text(
            json.dumps(objects.as_list([objects.namespace("shop"), *nodes, *pods]))
        )

    def ask(self, *words, prices=None):
        command = [PLUGIN, *words, "--from", "cluster.json", *(["--prices", "-"] if prices else [])]
        done = subprocess.run(command, input=prices, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def plan(self, *words, prices=None):
        return json.loads(self.ask("simulate", "--consolidate", "-o", "json", *words, prices=prices))

    def configure(self, prices):
        """Writes the configuration that the chart makes of the printed values."""
        values = self.ask("simulate", "--price-values", prices=prices).removeprefix("scheduler:\n")
        (self.folder / "config.yaml").write_text(
            "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles:\n"
            "- schedulerName: stowage-scheduler\n  pluginConfig:\n  - name: Packing\n    args:\n"
            + textwrap.indent(values, "    ")
        )
        return "--config=config.yaml"

    def test_lines_are_told_apart_by_system_and_meter(self):
        kinds = {"linux": {}, "spot": {objects.CAPACITY_TYPE: "spot"}, "windows": {objects.OS: "windows"}}
        self.save(*(objects.node(name, 4, 16, labels={TYPE: "box", **labels}) for name, labels in kinds.items()))
        for name, prices in EXPORTS.items():
            with self.subTest(name):
                self.assertAlmostEqual(self.plan(prices=prices)["workers"]["cost"], 0.62)
                self.assertAlmostEqual(self.plan(self.configure(prices))["workers"]["cost"], 0.62)

    def test_the_size_limit_applies_to_the_useful_lines_of_aws(self):
        self.save(objects.node("a", 4, 16, labels={TYPE: "box"}))
        header, lines = EXPORTS["AWS"].split("\n", 1)
        reserved = f'"{"H" * 1000}","Reserved","Hrs","0.1","1yr","box","Shared","Linux","Used","NA"\n' * 25000
        self.assertAlmostEqual(self.plan(prices=f"{header}\n{reserved}{lines}")["workers"]["cost"], 0.2)
        with self.assertRaisesRegex(AssertionError, "more than 20 MiB"):
            self.plan(prices=f"{header}\n{reserved.replace('Reserved', 'OnDemand')}")

    def test_columns_for_licences_are_not_read(self):
        self.save(objects.node("a", 4, 16, labels={TYPE: "box"}))
        prices = "API Name,Linux On Demand cost,Linux SQL Web On Demand cost,Dedicated Host On Demand\nbox,$0.2 hourly,$0.3 hourly,$9"
        self.assertAlmostEqual(self.plan(prices=prices)["workers"]["cost"], 0.2)

    def test_a_wrong_line_matters_only_if_it_concerns_a_node(self):
        self.save(objects.node("a", 4, 16, labels={TYPE: "box"}))
        self.assertIn("skipped 1 line", str(self.plan(prices="instanceType,price\nbox,0.2\nother,0")["notes"]))
        with self.assertRaisesRegex(AssertionError, "line 2: .* is not an hourly price above 0"):
            self.plan(prices="instanceType,price\nbox,0\nother,0.2")

    def test_the_highest_price_of_the_zones_counts(self):
        self.save(objects.node("a", 4, 16, labels={TYPE: "box", objects.CAPACITY_TYPE: "spot"}))
        prices = "InstanceType,Price,SpotPrice,AvailabilityZone\nbox,0.2,0.05,az1\nbox,0.2,0.07,az2"
        self.assertAlmostEqual(self.plan(prices=prices)["workers"]["cost"], 0.07)

    def test_the_rebalancer_removes_the_expensive_nodes(self):
        self.save(*(objects.node(f"{kind}{number}", 4, 16, labels={TYPE: kind}) for kind in "ab" for number in (1, 2)))
        for cheap, expensive in ("ab", "ba"):
            prices = f"instanceType,price\n{cheap},0.1\n{expensive},0.3"
            for plan in (
                self.ask("rebalance", "-o=json", self.configure(prices)),
                self.ask("rebalance", "-o=json", prices=prices),
            ):
                self.assertEqual({step["node"][0] for step in json.loads(plan)["steps"]}, {expensive})
        self.assertIn("--price-values", self.ask("rebalance", prices=prices))
        self.assertNotIn("--price-values", self.ask("rebalance", self.configure(prices), prices=prices))

    def test_each_size_of_a_type_has_its_own_price(self):
        sizes = [(2, 7.6), (2, 7.7), (32, 128), (32, 128, 8)]
        for labels in ({}, {TYPE: "k3s"}):
            self.save(*(objects.node(f"n{number}", *size, labels=labels) for number, size in enumerate(sizes)))
            header, *lines = self.ask("simulate", "--price-template").splitlines()
            prices = "\n".join([header, *(line + price for line, price in zip(lines, ("0.1", "1", "10"), strict=True))])
            self.assertAlmostEqual(self.plan(prices=prices)["workers"]["cost"], 11.2)
            self.assertAlmostEqual(self.plan(self.configure(prices))["workers"]["cost"], 11.2)
        self.assertIn("differ in size", str(self.plan(prices="instanceType,price\nk3s,0.1")["notes"]))
        self.assertIn("differ in size", str(self.plan("--price=k3s=0.1")["notes"]))

    def test_a_monthly_price_is_questioned(self):
        self.save(objects.node("a", 8, 16, labels={TYPE: "cx42"}))
        self.assertIn("for an hour", str(self.plan(prices="instanceType,price\ncx42,15.90 EUR")["notes"]))
        self.assertNotIn("for an hour", str(self.plan(prices="instanceType,price\ncx42,0.9 EUR")["notes"]))


if __name__ == "__main__":
    PLUGIN = pathlib.Path(sys.argv.pop(1)).resolve() / "cmd/kubectl-stowage/kubectl-stowage"
    unittest.main()
