#!/usr/bin/env python3
"""drain_test.py BUILD_DIR: `simulate --drain` on saved clusters. An integration test compares it with real drains."""

import json
import unittest

import objects
from advice_fixture import EMPTY_DIR, HOST_PATH, SIX, PluginTest, budget, deployment, nodes, workload

RECREATE = {"type": "Recreate"}


def on_local_volumes(name, homes):
    owner = objects.controller("StatefulSet", "shop", name, objects.template(name, 0.1, 0.1), len(homes))
    items = [owner]
    for number, home in enumerate(homes):
        claim, volume = objects.bound_claim("shop", f"{name}-{number}", "any")
        volume["spec"]["nodeAffinity"] = {"required": {"nodeSelectorTerms": [objects.node_term(objects.HOST, home)]}}
        items += [claim, volume, objects.pod(owner, f"{name}-{number}", home, claim=f"{name}-{number}")]
    return items


def with_claim(name):
    return deployment(name, ["w0"], volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": name}}])


def moved_to(space, items):
    return json.loads(json.dumps(items).replace('"shop"', json.dumps(space)))


class Drain(PluginTest):
    def rows(self, items, code=0, question=("--drain",)):
        self.save(nodes() + items)
        answer = json.loads(self.call("simulate", *question, "--from", self.file, "-o", "json", code=code))
        return {row["name"]: row for row in answer["workloads"]}

    def test_each_cause_has_its_outcomes(self):
        single, pair, stateful = ["w0"], SIX[:2], {"kind": "StatefulSet"}
        bare = {**workload("app", single)[1], "metadata": {"name": "app", "namespace": "shop"}}
        quota = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "all", "namespace": "shop"}}
        quota |= {"spec": {"hard": {"pods": "1"}}, "status": {"used": {"pods": "1"}}}
        without_status = {key: value for key, value in budget("app", 1, 1).items() if key != "status"}
        for expected, items in (
            ("outage up Held", deployment("app", single)),
            ("outage up Held", [*deployment("app", single), budget("app", 1, 0)]),
            ("outage up Held", deployment("app", single * 2)),
            ("outage up Held", moved_to("kyverno", deployment("app", single))),
            ("outage outage NotSelected", moved_to("kube-system", deployment("app", single))),
            ("outage outage NoSurge", deployment("app", single, strategy=RECREATE)),
            ("outage outage NoDeployment", workload("app", single, **stateful)),
            ("outage outage NoBudget", workload("app", pair, **stateful)),
            ("outage outage Volume", with_claim("app") + objects.bound_claim("shop", "app", "a")),
            ("outage outage Volume", deployment("app", single, volumes=HOST_PATH)),
            ("outage outage Quota", [*deployment("app", single), quota]),
            ("outage outage Job", workload("app", single, kind="Job")),
            ("outage outage TiedToNode", on_local_volumes("app", pair)),
            ("outage unknown InputMissing", with_claim("app")),
            ("outage unknown InputMissing", deployment("app", single)[2:]),
            ("unknown unknown InputMissing", [*deployment("app", single), without_status]),
            ("up up None", [*deployment("app", pair), budget("app", 2, 1)]),
            ("up up None", workload("app", SIX, kind="DaemonSet")),
            ("blocks up Released", [*deployment("app", single), budget("app", 1, 1)]),
            ("blocks blocks StrictBudget", [*workload("app", single, **stateful), budget("app", 1, 1)]),
            ("blocks blocks TiedToNode", [*on_local_volumes("app", SIX[:3]), budget("app", 3, 2)]),
            (
                "blocks blocks SeveralBudgets",
                [*deployment("app", pair), budget("app", 2, 1), budget("app", 2, 1, "too")],
            ),
            ("outage outage OtherController", workload("app", single)),
            ("blocks blocks NoController", [bare]),
        ):
            with self.subTest(expected):
                row = self.rows(items, code=int(expected.startswith("blocks")))["app"]
                self.assertEqual(f"{row['withoutStowage']} {row['withStowage']} {row.get('cause')}", expected)

    def test_workloads_that_are_tied_to_nodes_use_up_a_budget_that_they_share(self):
        shared = budget("osd", 3, 2)
        shared["spec"]["selector"] = {}
        items = [item for home in SIX[:3] for item in deployment(home, [home], nodeSelector={objects.HOST: home})]
        rows = self.rows([*items, shared], code=1).values()
        self.assertEqual({(row["withStowage"], row["dependsOnTiming"]) for row in rows}, {("blocks", True)})

    def test_the_removal_of_a_node_names_the_data_of_a_daemon_set(self):
        self.save(nodes() + workload("store", SIX, kind="DaemonSet", volumes=[{**HOST_PATH[0], "name": "data"}]))
        self.assertRegex(self.text("--remove-node", "w0"), "DaemonSet shop/store .* hostPath data")

    def test_only_replicas_on_several_nodes_depend_on_timing(self):
        rows = self.rows(deployment("apart", SIX[:2]) + deployment("together", ["w0", "w0"]))
        self.assertEqual((rows["apart"]["dependsOnTiming"], rows["together"]["dependsOnTiming"]), (True, False))
        self.assertRegex(self.text("--drain"), r"shop/apart\*\. \* This outcome depends on timing")

    def test_lost_data_and_doubts_are_separate_from_the_outcome(self):
        slow, probed = (
            deployment("slow", ["w0"]),
            deployment("probed", ["w0"], volumes=[{"name": "tmp", "emptyDir": {}}]),
        )
        for pod in slow[2], probed[2]:
            pod["spec"]["containers"][0]["readinessProbe"] = {"tcpSocket": {"port": 80}}
        slow[2]["status"]["conditions"][0]["lastTransitionTime"] = objects.OLD.replace("00:00Z", "02:00Z")
        rows = self.rows(slow + probed + deployment("wiki", ["w0"], volumes=EMPTY_DIR))
        self.assertEqual({row["withStowage"] for row in rows.values()}, {"up"})
        self.assertEqual({name for name, row in rows.items() if "lostData" in row}, {"wiki"})
        doubts = {name: row.get("doubts") for name, row in rows.items()}
        self.assertEqual(doubts, {"slow": ["SlowStart"], "probed": None, "wiki": ["NoProbe"]})
        self.assertIn("3 of 3 workloads, or 0 to 1 with Stowage", self.text("--drain"))

    def test_a_hundred_workloads_fit_on_40_lines_and_the_details_have_all(self):
        items = []
        for i in range(25):
            items += deployment(f"web-{i}", ["w0"], volumes=EMPTY_DIR) + deployment(
                f"dns-{i}", ["w1"], strategy=RECREATE
            )
            items += workload(f"db-{i}", ["w2"], kind="StatefulSet")
            items += [*deployment(f"api-{i}", ["w3"]), budget(f"api-{i}", 1, 1)]
        names, report = self.rows(items, code=1), self.file.with_name("report.html")
        short = self.call("simulate", "--drain", "--from", self.file, code=1)
        self.assertLessEqual(len(short.splitlines()), 40)
        self.assertRegex(
            " ".join(short.split()), r"^A drain.* 75 of 100 workloads, or 50 with Stowage\. 25 block it, or 0"
        )
        self.assertNotRegex(short, "kubectl (scale|patch)")
        details = self.text("--drain", "--details", "--html", report, code=1)
        for page in details, report.read_text():
            self.assertEqual([name for name in names if f"shop/{name}" not in page], [])

    def test_the_other_commands_give_the_same_counts(self):
        items = deployment("web", ["w0"]) + workload("db", ["w0"], kind="StatefulSet") + deployment("api", SIX[:2])
        rows = self.rows(items, question=("--remove-node", "w0", "--allow", "start-first"))
        outcomes = {name: (row["withoutStowage"], row["withStowage"]) for name, row in rows.items()}
        self.assertEqual(outcomes, {"web": ("outage", "up"), "db": ("outage", "outage"), "api": ("up", "up")})
        self.assertIn("The drain takes down 2 of 3 workloads, or 1 with Stowage", self.text("--remove-node", "w0"))
        for answer in self.text(), self.text("--drain"), str(self.ask("check")):
            self.assertIn("takes down 3 of 3 workloads, or 1 with Stowage", answer)
        self.assertIn("run twice when they move: shop/web'", str(self.ask("check")))

    def test_a_must_gather_gets_no_saving_but_a_drain_report(self):
        self.file = self.file.parent / "cluster-scoped-resources/core/nodes.json"
        self.file.parent.mkdir(parents=True)
        self.save(nodes() + deployment("web", SIX))
        self.assertIn("a must-gather has all nodes, but only the pods of some", self.text(code=2))
        self.assertRegex(self.text("--drain"), "^A drain.* note: a must-gather")


if __name__ == "__main__":
    unittest.main()
