#!/usr/bin/env python3
"""machines_test.py BUILD_DIR: `simulate --right-size` promises only what real machines deliver."""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

import clouds
import objects
from sizing_inputs import TYPE, workload

IDLE = [(0.1, 0.5)]
HEADER = "name,vCPUs,memory,price\n"


def ask(items, *flags, prices=None):
    with tempfile.TemporaryDirectory(prefix="stowage-machines.") as folder:
        path = pathlib.Path(folder, "cluster.json")
        path.write_text(json.dumps(objects.as_list(items)))
        command = [PLUGIN, "simulate", "--right-size", "--from", path, *flags, *(["--prices", "-"] if prices else [])]
        done = subprocess.run(command, input=prices, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


def pools(items, *flags, prices=None):
    return json.loads(ask(items, "-o=json", *flags, prices=prices))["pools"]


def advice(items, *flags, prices=None):
    """Returns the recommended count and type of the only pool, or None."""
    (pool,) = pools(items, *flags, prices=prices)
    return (then := pool.get("recommended")) and (then["nodes"], then.get("instanceType"))


def retyped(items, *kinds):
    for number, node in enumerate(item for item in items if item["kind"] == "Node"):
        node["metadata"]["labels"][TYPE] = kinds[number % len(kinds)]
    return items


def database(key, value):
    """Returns a pod on w0 whose volume needs this label."""
    owner = objects.controller("StatefulSet", "shop", "db", objects.template("db", 0.1, 0.1), 1)
    claim, volume = objects.bound_claim("shop", "data", "any")
    volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"] = [objects.node_term(key, value)]
    return [owner, objects.pod(owner, "db-0", "w0", claim="data"), claim, volume]


class Machines(unittest.TestCase):
    def test_a_list_needs_no_architecture(self):
        prices = HEADER + "m5.xlarge,4,16,0.192\nr5.large,2,16,0.126\nr6g.large,2,16,0.1\nr4.large,2,15.25,0.1"
        self.assertEqual(advice(clouds.pool("m5.xlarge", 6, [(0.2, 5)] * 3), prices=prices), (6, "r5.large"))

    def test_a_cheaper_type_of_the_same_size_holds_pods_without_requests(self):
        items = clouds.pool("Standard_DS2_v2", 2, [(0.15, 0.3)] * 10 + [(0, 0)] * 20)
        prices = "name,numberOfCores,memoryInMB,linuxPrice\nStandard_DS2_v2,2,7,0.146\nStandard_D2s_v3,2,8,0.096"
        self.assertEqual(advice(items, prices=prices), (2, "Standard_D2s_v3"))
        self.assertEqual(pools(items, prices=prices)[0]["recommended"]["memoryGiB"], 8)
        self.assertEqual(advice(items), (2, "Standard_D2ads_v5"))

    def test_pod_limits_follow_the_type_and_can_be_raised(self):
        items = clouds.pool("t3.medium", 12, [(0.03, 0.06)] * 14)
        for name in ("aws-node", "kube-proxy"):
            items += workload("DaemonSet", name, [f"w{number}" for number in range(12)], 0.02, 0.03)
        (pool,) = pools(items, prices=HEADER + "t3.medium,2,4,0.0416\nt3.large,2,8,0.06")
        self.assertEqual(pool["recommended"]["maxPods"], 35)
        self.assertRegex(ask(items), r"prefix\s+delegation")
        self.assertNotIn("delegation", ask(clouds.pool("t3.medium", 12, IDLE)))

    def test_burstable_shapes_are_priced_by_their_memory(self):
        for kind in ("t3.medium", "s-2vcpu-4gb"):
            items = retyped(clouds.pool("t3.medium", 4, [(0.05, 0.66)] * 6), kind)
            self.assertIsNone(advice(items, f"--price={kind}=0.0416"), kind)

    def test_a_steady_load_gets_no_other_burstable_type(self):
        items = clouds.pool("t3.large", 3, [(1.5, 7)])
        self.assertEqual(advice(items), (3, "t3a.large"))
        self.assertIsNone(advice(items + [objects.pod_metrics(pod, 1.5, 7) for pod in items if pod["kind"] == "Pod"]))

    def test_built_in_types_are_no_step_back(self):
        for kind, expected in {
            "m5.xlarge": "c6a.large",
            "M7I.XLARGE": "c7i.large",
            "m5d.xlarge": "c5d.large",
            "m6in.xlarge": "c6in.large",
            "m7g.xlarge": "c7g.large",
            "t3.xlarge": "t3a.large",
        }.items():
            self.assertEqual(advice(retyped(clouds.pool("m5.xlarge", 3, IDLE), kind)), (2, expected))

    def test_a_few_dollars_are_no_reason_to_replace_a_pool(self):
        self.assertIsNone(advice(clouds.pool("t3.medium", 2, [(1.5, 3.5)])))
        self.assertEqual(advice(clouds.pool("t3.medium", 4, [(1.5, 3.5)])), (4, "t3a.medium"))

    def test_a_list_leads_to_no_silent_step_back(self):
        prices = HEADER + "m6i.xlarge,4,16,0.192\nm6in.xlarge,4,16,0.278\nm5a.xlarge,4,16,0.172"
        items = clouds.pool("m6i.xlarge", 2, IDLE)
        self.assertRegex(str(pools(items, prices=prices)[0]["warnings"]), "commitment.*older generation")
        self.assertIsNone(advice(retyped(items, "m6in.xlarge"), prices=prices))

    def test_hardware_that_may_be_worse_is_named(self):
        cores, bandwidth, disk = "slower cores", "bandwidth", "smaller local disk"
        for today, line, expected in (
            ("m5.xlarge", "m6a.xlarge,4,16", []),
            ("m5.xlarge", "c5.xlarge,4,8", []),
            ("c5.xlarge", "m5.xlarge,4,16", [cores]),
            ("m5.xlarge", "m5a.xlarge,4,16", [cores, bandwidth]),
            ("m6i.xlarge m6a.xlarge", "m5.xlarge,4,16", [cores, bandwidth]),
            ("m5.xlarge", "m5.large,2,8", [bandwidth]),
            ("m5n.xlarge", "m6i.xlarge,4,16", [bandwidth]),
            ("m5d.xlarge", "c5d.xlarge,4,8", [disk]),
            ("m5d.xlarge", "m5d.large,2,8", [bandwidth, disk]),
            ("m6id.xlarge", "c6id.xlarge,4,8", []),
            ("m6id.xlarge", "m6i.xlarge,4,16", ["has none"]),
            ("Standard_D4ds_v5", "Standard_D4s_v5,4,16", ["has none"]),
            ("m5d.xlarge", "m6i.xlarge,4,16", ["has none"]),
            ("fast-4", "fast-2,2,8", [bandwidth, disk]),
            ("fast-4", "cheap-4,4,16", [cores, bandwidth, disk]),
        ):
            with self.subTest(today=today, line=line):
                items = retyped(clouds.pool("m5.xlarge", 2, IDLE), *today.split())
                prices = HEADER + "".join(f"{kind},4,16,1\n" for kind in today.split()) + f"{line},0.5"
                (pool,) = pools(items, "--instance-types", line.split(",")[0], prices=prices)
                named = [loss for loss in (cores, bandwidth, disk, "has none") if loss in str(pool["warnings"])]
                self.assertEqual(named, expected)

    def test_a_named_type_that_cannot_be_compared_is_not_called_too_small(self):
        items = clouds.pool("m5.xlarge", 2, IDLE)
        for pattern in ("m7i-flex.*", "m7g.*"):
            (pool,) = pools(items, "--instance-types", pattern)
            self.assertIn("none of the allowed types can be compared", pool["reason"])

    def test_a_pool_that_only_shrinks_keeps_its_hardware(self):
        (pool,) = pools(retyped(clouds.pool("m5.xlarge", 6, IDLE), "m5d.xlarge"), "--instance-types=m5d.xlarge")
        self.assertNotIn("A new node may have", str(pool["warnings"]))

    def test_the_users_prices_are_not_compared_with_built_in_ones(self):
        items = clouds.pool("m5.xlarge", 3, [(3.5, 15)])
        self.assertIsNone(advice(items, "--price=m5.xlarge=5"))
        self.assertEqual(advice(items, "--price=m5.xlarge=5", "--price=m6i.xlarge=4"), (3, "m6i.xlarge"))

    def test_a_group_of_several_types_is_one_pool(self):
        items = clouds.pool("m5.xlarge", 8, IDLE, {"eks.amazonaws.com/capacityType": "SPOT"})
        (pool,) = pools(retyped(items, "m5.xlarge", "m5a.xlarge", "m6i.xlarge", "t3.xlarge"))
        self.assertEqual((pool["name"], pool["recommended"]["nodes"]), ("general", 2))
        self.assertIn("Keep several types", str(pool["warnings"]))

    def test_pools_are_named_after_the_label_that_splits_them(self):
        items = workload("ReplicaSet", "web", ["prod0"], 1, 1, nodeSelector={"environment": "prod"})
        for name in ("prod", "test"):
            items += clouds.pool("Standard_D8s_v3", 2, IDLE, {"environment": name}, name)
        names = [pool["name"] for pool in pools(items)]
        self.assertEqual(names, ["Standard_D8s_v3 (environment=prod)", "Standard_D8s_v3 (environment=test)"])

    def test_a_cheaper_type_with_a_drawback_is_named(self):
        for kind, other in ("n2-standard-4", "n2d-standard-4"), ("Standard_D4s_v3", "Standard_D4as_v5"):
            (pool,) = pools(clouds.pool(kind, 2, [(3.5, 14)]), "--instance-types", kind)
            self.assertNotIn(other, pool["reason"])
            (pool,) = pools(clouds.pool(kind, 2, [(3.5, 14)]))
            self.assertRegex(pool["reason"], rf"^{other} costs 1\d % less, but ")

    def test_ordinary_types_of_gke_reserve_less_than_shared_cores(self):
        items = clouds.pool("e2-medium", 12, [(0.6, 1)])
        for node in items[:12]:
            node["status"] = {**node["status"], "allocatable": {**node["status"]["allocatable"], "cpu": "940m"}}
        self.assertEqual(advice(items, "--instance-types", "e2-standard-2"), (4, "e2-standard-2"))

    def test_the_eighth_generation_of_aws_allows_more_pods(self):
        items = retyped(clouds.pool("m6a.xlarge", 6, [(0.01, 0.1)] * 85), "m8i.xlarge")
        for node in items[:6]:
            node["status"]["allocatable"]["pods"] = "110"
        (pool,) = pools(items, "--instance-types", "m6a.xlarge")
        self.assertNotIn("recommended", pool)
        items = clouds.pool("m5.xlarge", 6, [(0.01, 0.1)] * 85)
        for node in items[:6]:
            node["status"]["allocatable"]["pods"] = "110"
        (pool,) = pools(items, "--instance-types", "m6a.xlarge")
        self.assertIn("allows only 58 pods by default", str(pool["warnings"]))

    def test_a_finished_job_can_run_again(self):
        items = clouds.pool("m6a.2xlarge", 2, IDLE)
        self.assertEqual(advice(items), (2, "c6a.large"))
        (pool,) = pools(items + clouds.finished_job("nightly", "w0", 6, 24))
        self.assertIn("Job shop/nightly could not run again", pool["reason"])

    def test_an_autoscaler_is_named_if_its_maximum_does_not_fit(self):
        for replicas, is_named in ((4, False), (100, True)):
            autoscaler = {
                "apiVersion": "autoscaling/v2",
                "kind": "HorizontalPodAutoscaler",
                "metadata": {"name": "web", "namespace": "shop"},
                "spec": {"maxReplicas": replicas, "scaleTargetRef": {"kind": "ReplicaSet", "name": "wapp0"}},
            }
            (pool,) = pools([*clouds.pool("m5.xlarge", 3, IDLE), autoscaler])
            self.assertEqual("maxReplicas: ReplicaSet shop/wapp0" in str(pool["warnings"]), is_named)

    def test_a_lower_count_drains_only_some_nodes(self):
        items = clouds.pool("c6a.large", 5, IDLE)
        items += workload("StatefulSet", "db", ["w4"], 0.1, 0.1, volumes=[{"name": "data", "hostPath": {"path": "/d"}}])
        then = pools(items)[0]["recommended"]
        self.assertEqual((then["removedNodes"], then["podsRestarted"], then["lostData"]), (["w1", "w2", "w3"], 3, []))

    def test_autopilot_has_no_nodes_to_size(self):
        self.assertEqual(len(pools(clouds.pool("e2-standard-4", 3, IDLE, prefix="gke-"))), 1)
        self.assertEqual(pools(clouds.pool("e2-standard-4", 3, IDLE, prefix="gk3-")), [])

    def test_new_nodes_attach_the_disks_of_the_pool(self):
        for today, other, label in (
            ("n4-standard-4", "e2-standard-4", "rack"),
            ("Standard_D4s_v3", "Standard_D4_v3", "rack"),
            ("n4-standard-4", "n4d-standard-4", "disk-type.gke.io/hyperdisk-throughput"),
        ):
            items, prices = clouds.pool(today, 2, IDLE, {label: "true"}), f"{HEADER}{today},4,16,0.2\n{other},4,16,0.1"
            self.assertEqual(advice(items, "--instance-types=*", prices=prices), (2, other))
            self.assertIsNone(advice(items + database(label, "true"), "--instance-types=*", prices=prices), other)

    def test_the_sustained_use_discount_counts(self):
        items = clouds.pool("n1-standard-4", 3, [(3.5, 14)])
        hourly = HEADER + "n1-standard-4,4,15,0.2092\ne2-standard-4,4,16,0.1475"
        monthly = "name,vCpus,memoryGB,hour,month\nn1-standard-4,4,15,0.2092,106.901\ne2-standard-4,4,16,0.1475,107.7"
        for prices in (None, hourly, monthly):
            self.assertIsNone(advice(items, "--instance-types=n1-*,e2-*", prices=prices), prices)
        self.assertAlmostEqual(pools(items, prices=monthly)[0]["current"]["cost"], 3 * 106.901 / 730)
        self.assertEqual(advice(items, prices=hourly.replace("0.1475", "0.1")), (3, "e2-standard-4"))


if __name__ == "__main__":
    PLUGIN = pathlib.Path(sys.argv.pop(1)) / "cmd/kubectl-stowage/kubectl-stowage"
    unittest.main()
