"""Renders the notes that Helm prints after an installation. render_test.py runs these tests."""

import json
import os
import unittest

import chart

HELMS = chart.helms()
HELM = HELMS["helm"]
ROUTING = ("--set", "scheduler.routing.enabled=true")
WEBHOOK = ("-f", chart.CHART / "ci/eviction-webhook-values.yaml")


class Notes(unittest.TestCase):
    """What helm says at the end; its commands are run by install_test.py. Only helm 4 shows it without a cluster."""

    def notes(self, values, *flags):
        done = chart.command(
            HELMS["helm4"],
            "install",
            "stowage",
            chart.CHART,
            "--namespace",
            "one",
            "--dry-run=client",
            "-f",
            values,
            *flags,
            env={"KUBECONFIG": os.devnull},
        )
        return done.stdout.split("NOTES:\n", 1)[1]

    def test_they_warn_about_each_ignored_part_of_the_configuration(self):
        prices = [{"price": 1}]
        profiles = [{"pluginConfig": [{"name": "Packing", "args": {"nodePrices": prices}}]}]
        for warning, scheduler in {
            'resourceName "former" is replaced': {"config": {"leaderElection": {"resourceName": "former"}}},
            'resourceNamespace "other" is replaced': {"config": {"leaderElection": {"resourceNamespace": "other"}}},
            "replaced by scheduler.nodePrices": {"nodePrices": prices, "config": {"profiles": profiles}},
            "does not read scheduler.config": {"existingConfigMap": "mine", "config": {"parallelism": 1}},
            "add allNamespaces: true": {"existingConfigMap": "mine", "allNamespaces": True},
        }.items():
            self.assertIn(warning, self.notes(os.devnull, "--set-json", f"scheduler={json.dumps(scheduler)}"))
        self.assertNotIn(
            "WARNING", self.notes(os.devnull, "--set=scheduler.config.leaderElection.resourceName=stowage-scheduler")
        )
        rendered = chart.render(HELM, *ROUTING, "--set=scheduler.config.rebalancing.routing.excludedNamespaces={lab}")
        self.assertIn("# WARNING: scheduler.config.rebalancing.routing", str(rendered))

    def test_they_always_ask_for_a_check_of_the_configuration(self):
        for flags in ((), ("--set=scheduler.allNamespaces=true",), ("--set=scheduler.existingConfigMap=mine",)):
            self.assertIn(
                "Run kubectl stowage check after each installation and upgrade", self.notes(os.devnull, *flags)
            )

    def test_they_ask_for_a_binding_only_without_the_chart_s_token(self):
        values = chart.CHART / "ci/monitoring-values.yaml"
        self.assertIn("set metrics.readerToken=true", self.notes(values))
        self.assertNotIn("clusterrolebinding", self.notes(values, "--set=metrics.readerToken=true"))

    def test_they_are_of_what_is_installed(self):
        first, waiting, groups = (
            '"schedulerName":"stowage-scheduler"',
            "spec.schedulerName=stowage-scheduler,",
            "get statefulgroups --all-namespaces",
        )
        ended = "docs/start/install.md#uninstall"
        roles, monitors, image = "No roles were created", "No ServiceMonitor was created", "docker.io/library/stowage:"
        for values, there in [
            (
                "values",
                [
                    first,
                    waiting,
                    "    schedulerName: stowage-scheduler\n",
                    "helm test stowage --namespace one",
                    groups,
                    "leaves the groups running",
                    ended,
                    image,
                ],
            ),
            ("ci/scheduler-only-values", [first, waiting, image]),
            (
                "ci/operator-only-values",
                [groups, "leaves the groups running", "helm test stowage --namespace one", image],
            ),
            ("ci/private-registry-values", [first, groups]),
            (
                "ci/namespace-override-values",
                [
                    "installed in stowage-elsewhere",
                    "helm test stowage --namespace one",
                    monitors,
                    "--clusterrole=stow-metrics-reader.stowage-elsewhere",
                    first,
                    groups,
                    image,
                ],
            ),
            (
                "ci/second-release-values",
                ['"schedulerName":"stowage-batch"', "spec.schedulerName=stowage-batch,", image],
            ),
            (
                "ci/existing-configmap-values",
                ["ConfigMap my-scheduler-config names the profiles", first, groups, image],
            ),
            ("ci/operator-namespaced-values", [first, "get statefulgroups --namespace default", ended, image]),
            ("ci/own-accounts-values", [roles, first, groups, image]),
            ("ci/monitoring-values", [monitors, "--clusterrole=stowage-metrics-reader.one", first, groups, image]),
        ]:
            text = self.notes(chart.CHART / f"{values}.yaml")
            for part in there:
                with self.subTest(values=values, part=part):
                    self.assertIn(part, text)
            for part in {first, groups, roles, monitors, image} - set(there):
                with self.subTest(values=values, part=part):
                    self.assertNotIn(part, text)
            self.assertNotIn("<no value>", text)
            self.assertFalse([line for line in text.splitlines() if len(line) > 200])

    def test_they_offer_no_command_that_deletes_groups(self):
        self.assertNotIn("kubectl delete", self.notes(os.devnull))

    def test_they_name_the_mode_of_the_rebalancer(self):
        values, mode = chart.CHART / "values.yaml", "scheduler.config.rebalancing.mode="
        self.assertNotIn("rebalancer", self.notes(values))
        dry_run = self.notes(values, "--set", mode + "DryRun")
        self.assertIn("in mode DryRun, so it moves no pods. startFirst is off.", dry_run)
        self.assertIn(f"set {mode}Enabled", dry_run)
        self.assertIn(
            "in mode Enabled, so it moves pods in namespaces with the label stowage.dev/rebalance=true. startFirst is on.",
            self.notes(values, "--set", mode + "Enabled,scheduler.config.startFirst.enabled=true"),
        )

    def test_they_say_whether_the_webhook_holds_evictions(self):
        self.assertIn("is off.\nRun kubectl stowage check", self.notes(os.devnull))
        self.assertIn("The eviction webhook is on", self.notes(WEBHOOK[1]))
        self.assertIn(
            "The eviction webhook holds no eviction",
            self.notes(WEBHOOK[1], "--set=scheduler.config.startFirst.enabled=false"),
        )

    def test_they_warn_of_an_image_of_another_version(self):
        version = (chart.ROOT / "VERSION").read_text().strip()
        for image, warned in [
            ("tag=", False),
            (f"tag={version}-0123456789ab", False),
            ("tag=main,image.registry=10.0.0.1:5000", False),
            ("tag=0.1.0,image.digest=sha256:" + "0" * 64, False),
            ("tag=0.1.0", True),
            ("tag=v0.1.0-arm64", True),
        ]:
            with self.subTest(image):
                self.assertEqual(
                    "of another version" in self.notes(chart.CHART / "values.yaml", f"--set=image.{image}"), warned
                )
