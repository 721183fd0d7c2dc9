#!/usr/bin/env python3
"""outages_test.py BUILD_DIR: a saving names the outages and the lost data of its nodes.

It must agree with `--remove-node`, and with a judge that works the outages out by itself.
The environment variables CLUSTERS (default 30) and SEED (default 1) choose the random clusters.
"""

import collections
import json
import os
import random
import re
import shlex
import subprocess
import unittest

import objects
from advice_fixture import EMPTY_DIR, HOST_PATH, PLUGIN, SIX, PluginTest, budget, deployment, nodes, workload
from outage_judge import outages_of_drains
from sizing_inputs import TYPE

M5 = {TYPE: "m5.xlarge", "pool": "general"}
IN_MEMORY = [{"name": "data", "emptyDir": {"medium": "Memory"}}]
Items = list[dict]


def in_namespace(space: str, items: Items) -> Items:
    return json.loads(json.dumps(items).replace('"shop"', json.dumps(space)))


def budget_for_all(pods: int, unavailable: int) -> dict:
    shared = budget("all", pods, pods - unavailable)
    return shared | {"spec": {"maxUnavailable": unavailable, "selector": {}}}


def full_by_memory() -> Items:
    """No node can be removed, but a type with more memory for each core costs less."""
    return [*nodes(labels=M5), *workload("web", SIX * 3, 0.1, 5), budget("web", 18, 17)]


def pairs(kind: str = "Deployment") -> Items:
    homes = [(f"app{i}", [SIX[i], SIX[(i + 1) % 6]]) for i in range(6)]
    made = (deployment(*each) if kind == "Deployment" else workload(*each, kind=kind) for each in homes)
    return nodes(labels=M5) + [item for items in made for item in items]


def random_cluster(seed: int) -> Items:
    chance = random.Random(seed)
    names = [f"w{i}" for i in range(chance.randint(4, 8))]
    items = [objects.node(name, 4, 16, labels=M5 | {"pool": f"pool-{chance.random() < 0.3}"}) for name in names]
    items += in_namespace("kube-system", workload("proxy", names, 0.01, 0.01, kind="DaemonSet"))
    shared = 0
    for number in range(chance.randint(3, 10)):
        name, space = f"app{number}", chance.choices(["shop", "team", "kube-system"], [6, 3, 1])[0]
        homes = chance.choices(names, k=chance.choice([1, 2, 2, 2, 3, 5]))
        volumes = chance.choices([[], EMPTY_DIR, HOST_PATH, IN_MEMORY], [20, 1, 1, 1])[0]
        marks = {objects.MOVABLE: "true"} if chance.random() < 0.1 else {}
        kind = chance.choices(["Deployment", "StatefulSet", "ReplicaSet", "Job"], [10, 3, 2, 1])[0]
        if kind == "Deployment":
            strategy = {"type": "Recreate"} if chance.random() < 0.15 else None
            made = deployment(name, homes, strategy=strategy, volumes=volumes, annotations=marks)
        else:
            made = workload(name, homes, kind=kind, volumes=volumes, annotations=marks)
        if space == "team":
            shared += len(homes)
        elif chance.random() < 0.3:
            made.append(budget(name, len(homes), len(homes) - chance.choice([0, 1, 1, len(homes)])))
        items += in_namespace(space, made)
    return items + (in_namespace("team", [budget_for_all(shared, min(shared, 2))]) if shared else [])


class Savings(PluginTest):
    def actions(self, items: Items, *flags: str) -> list[dict]:
        self.save(items)
        return self.ask("simulate", *flags)["actions"]

    def resize(self, items: Items, *flags: str) -> dict:
        (action,) = (each for each in self.actions(items, *flags) if each["kind"] == "resize")
        return action


class RandomClusters(Savings):
    def forecast(self, action: dict) -> dict[str, dict]:
        # A resize adds nodes first, and without them no pod could be protected.
        new_node = self.file.with_name("new node.json")
        new_node.write_text(json.dumps(objects.node("new", 64, 256)), encoding="utf-8")
        words = [
            "simulate",
            "--from",
            self.file,
            "--from",
            new_node,
            "-o",
            "json",
            "--remove-node",
            *action["removedNodes"],
        ]
        rows = json.loads(subprocess.run([PLUGIN, *words], capture_output=True, check=False).stdout)["workloads"]
        return {f"{row['kind']} {row['namespace']}/{row['name']}": row for row in rows}

    def compare(self, action: dict, rows: dict[str, dict]) -> None:
        named = collections.defaultdict(set, {key: set(names) for key, names in action["affected"].items()})

        def where(**fields: object) -> set[str]:
            return {name for name, row in rows.items() if fields.items() <= row.items()}

        down, blocks = where(withoutStowage="outage") - where(kind="Job"), where(withoutStowage="blocks")
        self.assertLessEqual(named["outage"], down)
        self.assertLessEqual(named["waitAfterDrain"], where(dependsOnTiming=True))
        self.assertEqual(named["budget"] | (named["startsFirst"] & blocks), blocks)
        self.assertLessEqual(named["startsFirst"], where(withStowage="up") & (down | blocks))
        self.assertLessEqual(down, named["outage"] | named["waitAfterDrain"] | named["startsFirst"])
        lost = {name for name, row in rows.items() if "lostData" in row}
        self.assertEqual(named["emptyDirData"] | named["hostPathData"], lost)
        for hazard in "emptyDir", "hostPath":
            self.assertEqual(f"the {hazard} data of" in action["message"], bool(named[f"{hazard}Data"]))
        if lost or named["waitAfterDrain"]:
            preview = self.call(*shlex.split(action["command"])[2:], columns="")
            self.assertEqual([name for name in lost if name.split()[1] not in preview], [])
            if named["waitAfterDrain"]:
                # If all nodes with pods have one that starts first, their drains and waits follow in a second answer.
                drained, empty = (set(re.findall(line, preview)) for line in (r"  kubectl drain (\S+)", r"(\S+) +0\n"))
                drains_later = "run this command again" in preview and drained <= empty
                self.assertTrue(drains_later or "wait until the pods are ready" in preview)

    def judge(self, action: dict, items: Items) -> None:
        named = collections.defaultdict(set, {key: set(names) for key, names in action["affected"].items()})
        at_once, in_all = (outages_of_drains(items, action["removedNodes"], waits=waits) for waits in (True, False))
        self.assertEqual(named["outage"], at_once - named["startsFirst"])
        self.assertEqual(named["waitAfterDrain"], in_all - at_once)

    def test_every_action_agrees_with_the_drain_of_its_nodes(self) -> None:
        first, seen = int(os.environ.get("SEED", "1")), collections.Counter()
        for seed in range(first, first + int(os.environ.get("CLUSTERS", "30"))):
            # The rebalancer drains no node: it moves one pod at a time.
            for action in (each for each in self.actions(random_cluster(seed)) if each["kind"] != "rebalance"):
                with self.subTest(seed=seed, action=action["message"]):
                    self.compare(action, self.forecast(action))
                    self.judge(action, random_cluster(seed))
                seen.update([action["kind"], *action["affected"]])
        print(dict(seen))
        self.assertLessEqual({"drain", "resize", "outage", "waitAfterDrain", "startsFirst", "emptyDirData"}, set(seen))


class Outages(Savings):
    def test_a_shared_budget_does_not_protect_replicas_on_one_node(self) -> None:
        items = nodes(labels=M5) + workload("web", ["w0", "w0"]) + workload("other", SIX)
        action = self.resize([*items, budget_for_all(8, 2)])
        self.assertEqual((action["risk"], action["affected"]["outage"]), ("interruption", ["ReplicaSet shop/web"]))
        self.assertNotIn("outage", self.resize([*items, budget_for_all(8, 1)])["affected"])

    def test_the_webhook_protects_nothing_in_kube_system(self) -> None:
        addon = in_namespace("kube-system", deployment("addon", ["w0"], gib=0.05))
        action = self.resize(full_by_memory() + addon, "--allow", "start-first")
        self.assertEqual(action["affected"], {"outage": ["Deployment kube-system/addon"]})
        singles = [item for home in SIX for item in deployment(f"app-{home}", [home])]
        best = self.actions(nodes(labels=M5) + singles + addon)[0]
        self.assertEqual((best["risk"], "w0" in best["removedNodes"]), ("none", False))

    def test_waiting_keeps_a_saving_free_of_risk(self) -> None:
        self.assertEqual(
            {(each["risk"], each["needsStowage"]) for each in self.actions(pairs())[:1]}, {("none", False)}
        )
        self.assertRegex(self.text("--right-size"), "wait until the pods are ready, or these workloads.* shop/app")
        self.save(pairs() + [budget(f"app{i}", 2, 1) for i in range(6)])
        self.assertNotRegex(self.text("--consolidate"), "wait|rollout status|&&")

    def test_a_wait_that_fails_stops_the_commands(self) -> None:
        for kind in "Deployment", "StatefulSet", "ReplicaSet":
            self.save(pairs(kind))
            text = self.call("simulate", "--consolidate", "--from", self.file)
            for commands in re.findall(r"(?m)^  (kubectl .*)", text), self.plan()["commands"]:
                kubectl = 'kubectl() { echo "$1"; [[ $1 != wait && $1 != rollout ]]; }'
                script = "\n".join([kubectl, *commands])
                done = subprocess.run(["bash"], input=script, text=True, capture_output=True, check=False)
                self.assertGreater(script.count("kubectl drain"), 1)
                self.assertRegex(done.stdout, r"^cordon\ndrain\n(wait|rollout)\n$")
                self.assertEqual(done.returncode, 1)
                script = "\n".join(['kubectl() { echo "$1"; false; }', *commands])
                done = subprocess.run(["bash"], input=script, text=True, capture_output=True, check=False)
                self.assertEqual(done.stdout, "cordon\n")


class Risks(Savings):
    def test_each_risk_has_a_line_and_lost_data_comes_first(self) -> None:
        items = nodes(labels=M5)
        for home in SIX:
            items += workload(f"db-{home}", [home], kind="StatefulSet")
            items += workload(f"git-{home}", [home], volumes=EMPTY_DIR)
            items += workload(f"files-{home}", [home], volumes=HOST_PATH)
        self.save(items)
        text = self.call("simulate", "--from", self.file, columns="")
        self.assertRegex(text, r"1\. .* Stowage.*\n   - .*hostPath data.*\n   - .*emptyDir data.*\n   - .*outage")
        self.assertNotIn("further risks", text)

    def test_the_first_line_neither_deletes_a_pod_for_good_nor_overrides_an_opt_out(self) -> None:
        bare = workload("bare", ["w0"], gib=0.05)[1]
        del bare["metadata"]["ownerReferences"]
        job = workload("job", ["w0"], gib=0.05, kind="Job", annotations={"karpenter.sh/do-not-disrupt": "true"})
        for items, drawback in ([bare], "deletes pods without a controller"), (job, "evicts pods that have opted out"):
            self.save(full_by_memory() + items)
            self.assertRegex(self.text(), "^No saving was found")
            self.assertRegex(self.text("--right-size"), f"^You can save[^.]*, but that {drawback}")

    def test_one_saving_is_listed_once(self) -> None:
        apps = deployment("app", ["w0"], gib=0.05) + workload("db", ["w1"], gib=0.05, kind="StatefulSet")
        (action,) = self.actions(full_by_memory() + apps)
        self.assertEqual(action["affected"]["outage"], ["StatefulSet shop/db"])

    def test_pools_with_the_same_reason_share_a_line(self) -> None:
        pools = [objects.node(name, 4, 16, labels={TYPE: "big", "pool": f"pool-{name}"}) for name in SIX]
        self.save(pools + workload("web", SIX, 3.8, 15))
        self.assertIn("- pool-w0, pool-w1, pool-w2, pool-w3, pool-w4, pool-w5: ", self.text("--right-size"))

    def test_local_disks_of_azure_and_stores_in_memory_hold_data(self) -> None:
        owner = objects.controller("StatefulSet", "shop", "db", objects.template("db", 0.1, 0.1), 6)
        on_nvme = [owner]
        for home in SIX:
            claim, volume = objects.bound_claim("shop", f"db-{home}", "any")
            del volume["spec"]["nodeAffinity"]
            volume["spec"]["csi"]["driver"] = "localdisk.csi.acstor.io"
            on_nvme += [claim, volume, objects.pod(owner, f"db-{home}", home, claim=f"db-{home}")]
        for items, risk in (on_nvme, "hostPathData"), (workload("db", SIX, volumes=IN_MEMORY), "emptyDirData"):
            self.assertLessEqual({each["risk"] for each in self.actions(nodes(labels=M5) + items)}, {risk})
            self.assertEqual((self.plan()["steps"], self.ask("rebalance")["steps"]), ([], []))
            self.assertIn("Local data is lost (1): shop/db", self.text("--drain"))
        self.save(nodes(labels=M5) + workload("web", SIX) + on_nvme[1:3])
        self.assertRegex(self.text(), "^No saving was found.* PersistentVolumeClaim shop/db-w0")
        self.assertRegex(self.text("--consolidate"), "^You can save[^.]* loses data.* may be on any node")

    def test_shared_memory_and_injected_secrets_are_no_data(self) -> None:
        for name, path in ("cache-volume", "/dev/shm"), ("vault-env", "/vault"), ("gcp-credentials", "/etc/gcp"):
            items = workload("web", SIX, volumes=[IN_MEMORY[0] | {"name": name}])
            items[0]["spec"]["template"]["spec"]["containers"][0]["volumeMounts"] = [{"name": name, "mountPath": path}]
            self.assertEqual({each["risk"] for each in self.actions(nodes(labels=M5) + items)}, {"none"})
            self.assertEqual(len(self.plan()["steps"]), 4)

    def test_a_mount_beside_shared_memory_holds_data(self) -> None:
        items = workload("web", SIX, volumes=[IN_MEMORY[0] | {"name": "cache"}])
        items[0]["spec"]["template"]["spec"]["containers"][0]["volumeMounts"] = [
            {"name": "cache", "mountPath": "/dev/shmdata"}
        ]
        self.save(nodes() + items)
        self.assertIn("Local data is lost (1): shop/web", self.text("--drain"))

    def test_a_host_path_of_the_platform_holds_data_only_if_it_is_named_so(self) -> None:
        items = nodes()
        for space, name in ("openshift-a", "audit-dir"), ("openshift-b", "data"), ("kube-system", "audit-dir"):
            items += in_namespace(space, workload("web", SIX, volumes=[HOST_PATH[0] | {"name": name}]))
        self.save(items)
        self.assertIn("Local data is lost (2): kube-system/web, openshift-b/web", self.text("--drain"))

    def test_a_quota_on_limits_does_not_count_a_request(self) -> None:
        items = deployment("app", ["w0"])
        resources = items[0]["spec"]["template"]["spec"]["containers"][0]["resources"]
        full = {"limits.ephemeral-storage": "10Gi"}
        quota = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "disk", "namespace": "shop"}}
        quota |= {"spec": {"hard": full}, "status": {"hard": full, "used": full}}
        for field, outcome in ("requests", "up"), ("limits", "outage"):
            resources[field]["ephemeral-storage"] = "1Gi"
            self.save([*nodes(), *items, quota])
            self.assertEqual(self.ask("simulate", "--drain")["workloads"][0]["withStowage"], outcome)

    def test_the_first_line_names_a_loss_that_an_annotation_allows(self) -> None:
        self.save(nodes(labels=M5) + workload("db", SIX, volumes=EMPTY_DIR, annotations={objects.MOVABLE: "true"}))
        self.assertRegex(self.text(), "^You can save[^.]* the loss of data that you have allowed")

    def test_a_sample_of_a_large_pool_shows_the_same_limit(self) -> None:
        names = [f"n{i}" for i in range(160)]
        apps = [
            item for name in names[:80] for item in workload(name, [name], 3, annotations={objects.MOVABLE: "true"})
        ]
        self.save(nodes(names, labels={"pool": "large"}) + apps)
        short, full = (
            re.search(r"(?m)^large .*", self.call("simulate", "--from", self.file, *more))[0]
            for more in ([], ["--details"])
        )
        self.assertEqual(short.split()[-1], full.split()[-1])


if __name__ == "__main__":
    unittest.main()
