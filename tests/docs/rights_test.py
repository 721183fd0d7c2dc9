#!/usr/bin/env python3
"""The table of rights in docs/reference/permissions.md is what the chart gives, right by right, and each value takes away what the table says."""
import pathlib
import re
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(ROOT / "tests/chart"))
import chart  # noqa: E402

PAGE = ROOT / "docs/reference/permissions.md"
SWITCHES = [f"scheduler.rbac.{name}" for name in ("defaultSpreading", "rebalancing", "startFirst", "hotNodes")]
WEBHOOK = "scheduler.evictionWebhook.enabled"
ALL_ON = [f"{value}=on" for value in SWITCHES] + ["scheduler.resourceClaims.enabled=true", f"{WEBHOOK}=true"]


def told():
    """(role, group, resource, resourceName, verb) -> the values of which each gives it; none for always."""
    rows = PAGE.read_text().split("<!-- rights -->")[1].split("\n\n")[0].strip().splitlines()[2:]
    found = {}
    for row in rows:
        role, group, resources, verbs, value, why = [c.strip() for c in row.strip("|").split("|")]
        assert why, row
        resources, _, name = resources.partition(" named ")
        for resource in re.findall("`([^`]+)`", resources):
            for verb in verbs.split(", "):
                right = (role.strip("`"), group, resource, name.strip("`"), verb)
                assert right not in found, f"twice: {right}"
                found[right] = frozenset(re.findall("`([^`]+)`", value))
    return found


def given(*flags):
    flags = [word for flag in flags for word in ("--set", flag)]
    documents = chart.render(chart.helms()["helm"], *flags, release="stowage", namespace="stowage-system")
    found = set()
    for document in documents:
        if document["kind"] not in ("Role", "ClusterRole"):
            continue
        role = document["metadata"]["name"].split(".")[0]
        found |= {(role, *right) for right in chart.grants([{**document, "rules": [r for r in document["rules"] if "resources" in r]}], role)}
    return found


class Rights(unittest.TestCase):
    def same(self, one, other):
        self.assertEqual(sorted(one - other), sorted(other - one))

    def test_the_table_is_what_the_chart_gives(self):
        self.same(set(told()), given(*ALL_ON))

    def test_each_value_takes_away_what_the_table_says(self):
        rights = told()
        conditions = set(rights.values()) - {frozenset()}
        self.assertGreaterEqual(len(conditions), 4)
        for values in conditions:
            with self.subTest(values=values):
                # The chart refuses the webhook without these permissions.
                if values & {"scheduler.rbac.startFirst", "scheduler.rbac.preemption"}:
                    values |= {WEBHOOK}
                off = [f"{value}={'off' if value in SWITCHES else 'false'}" for value in values]
                self.same({r for r, when in rights.items() if not when or when - values}, given(*ALL_ON, *off))

    def test_an_operator_of_one_namespace_has_the_same_rights_there(self):
        self.same(set(told()), given(*ALL_ON, "operator.namespace=db"))

    def test_what_the_page_rules_out(self):
        for _, group, resource, _, verb in given(*ALL_ON):
            self.assertNotIn("*", (group, resource, verb))
            self.assertNotIn(resource, ("secrets", "pods/exec", "roles", "clusterroles", "rolebindings", "clusterrolebindings"))
            self.assertNotEqual(group, "admissionregistration.k8s.io")
            self.assertNotIn(verb, ("escalate", "bind", "impersonate"))
            if resource.split("/")[0] == "nodes":
                self.assertIn(verb, ("get", "list", "watch"))


if __name__ == "__main__":
    unittest.main()
