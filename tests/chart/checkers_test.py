#!/usr/bin/env python3
"""The chart under helm-unittest and kube-score. Needs Go, to compile them."""

import unittest

import chart

HELM = chart.tool("helm")
# What kube-score asks for, and is not so on purpose.
IGNORED = {
    "container-image-pull-policy": "tags of releases do not move, and a digest cannot",
    "container-security-context-user-group-id": "the image has its own, and OpenShift takes none but the namespace's",
    "container-resources": "a limit of CPU would slow a leader down; one of memory is the administrator's (resources)",
    "container-ephemeral-storage-request-and-limit": "nothing is written: the file systems are read-only",
    "deployment-has-host-podantiaffinity": "spread constraints separate the replicas, and also work on a single node",
}


class OthersChecks(unittest.TestCase):
    def test_suites_of_helm_unittest(self):
        """charts/stowage/tests."""
        done = chart.command(chart.tool("helm-unittest"), "--strict", chart.CHART)
        said = "".join(suite.read_text() for suite in (chart.CHART / "tests").glob("*_test.yaml"))
        for template in (chart.CHART / "templates").rglob("[!_]*.*"):
            self.assertIn(
                f"template: {template.relative_to(chart.CHART / 'templates')}\n", said, "no suite looks at it"
            )
        self.assertRegex(done.stdout, r"Tests:\s+[1-9]\d+ passed, \d+ total")

    def test_kube_score_finds_nothing_else(self):
        shown = chart.command(
            HELM,
            "template",
            "first",
            chart.CHART,
            "--namespace",
            "one",
            *chart.KUBE,
            "--no-hooks",
            "--set",
            "tests.enabled=false",
            "-f",
            chart.CHART / "ci/network-policy-values.yaml",
        ).stdout
        ignored = [word for check in IGNORED for word in ("--ignore-test", check)]
        done = chart.command(
            chart.tool("kube-score"), "score", "-", "--kubernetes-version", "v1.36", "-o", "ci", *ignored, stdin=shown
        )
        self.assertEqual([line for line in done.stdout.splitlines() if not line.startswith(("[OK]", "[SKIPPED]"))], [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
