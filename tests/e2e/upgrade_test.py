#!/usr/bin/env python3
"""The earlier release, with routing, the rebalancer and a StatefulGroup, is upgraded and rolled back by the commands of
the manual on real nodes. The eviction webhook holds evictions during each change. Run by `make e2e`, inside the
namespaces of e2e.sh."""

import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import threading
import time
import unittest
from collections.abc import Iterator

import archive
import installed
import node
from installed import LIMIT, NAMESPACE
from single_replica import SingleReplica, wait_for_webhook

EARLIER = pathlib.Path(os.environ["E2E_EARLIER"])
# The nodes that stay. The rebalancer empties one of the others under each version.
KEPT = ["node-1", "node-2"]
# The Helm revisions of the earlier release.
WITHOUT_START_FIRST, WITH_WEBHOOK = "1", "2"
# The long timeout lets a hold outlast an upgrade on a busy machine.
WEBHOOK = {"config": {"startFirst": {"enabled": True, "holdTimeout": "10m"}}, "evictionWebhook": {"enabled": True}}
SCHEDULER = {
    "routing": {"enabled": True},
    "config": {"rebalancing": {"mode": "Enabled", "interval": "1s", "minPodAge": "0s"}},
}
MANIFESTS = """
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {stowage.dev/schedule: "true", stowage.dev/rebalance: "true"}}
---
apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: db, namespace: default}
spec:
  replicas: 3
  topology:
    failureDomains: [{topologyKey: kubernetes.io/hostname, maxPerDomain: 3, quorumSafe: "Off"}]
  # Its pods name Stowage's image, which the upgrade changes.
  agent:
    postRestart: {command: [app, say, in sync]}
  template:
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: main
        image: stowage.dev/e2e/app:1
        args: [peer, "8080"]
        resources: {requests: {cpu: 10m, memory: 16Mi}}
        readinessProbe: {httpGet: {path: /name, port: 8080}, periodSeconds: 1}
"""
STEERED = """
apiVersion: v1
kind: Namespace
metadata: {name: steered}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv, namespace: steered}
spec:
  replicas: 3
  serviceName: kv
  selector: {matchLabels: {app: kv}}
  template:
    metadata: {labels: {app: kv}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: main, image: "stowage.dev/e2e/app:1", resources: {requests: {cpu: 10m, memory: 16Mi}}}]
---
apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: kv, namespace: steered}
spec:
  podOwner: StatefulSet
  agent:
    postRestart: {command: [app, say, in sync]}
"""
WEB = """
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}, namespace: shop}}
spec:
  replicas: 2
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      tolerations: [{{key: spare, value: {name}}}]
      containers: [{{name: main, image: "stowage.dev/e2e/app:1", resources: {{requests: {{cpu: 10m, memory: 16Mi}}}}}}]
"""
# It names no scheduler, and fits on the nodes that stay, also while they are cordoned.
PROBE = {
    "apiVersion": "v1",
    "kind": "Pod",
    "metadata": {"generateName": "probe-", "namespace": "shop"},
    "spec": {
        "tolerations": [{"key": "node.kubernetes.io/unschedulable", "operator": "Exists"}],
        "containers": [{"name": "main", "image": node.APP}],
    },
}


def command_of_the_manual(start: str) -> str:
    blocks = re.findall(r"```sh\n(.*?)```", (node.ROOT / "docs/start/install.md").read_text(), re.DOTALL)
    return next(block for block in blocks if block.startswith(start))


class Upgrade(installed.Installed):
    NODES = 5

    def setUp(self) -> None:
        self.waits: list[float] = []
        self.stop = threading.Event()

    def probe(self) -> None:
        """One pod after another: Stowage gets each and binds it, and always has a replica that is ready."""
        while not self.stop.wait(0.5):  # the rate of pods
            began = time.monotonic()
            pod = json.loads(self.k("create", "-f", "-", "-o", "json", stdin=json.dumps(PROBE)))
            self.assertEqual(pod["spec"]["schedulerName"], "stowage-scheduler")
            name = ("pod", pod["metadata"]["name"], "-n", "shop")
            node.wait_for(
                "the probe is bound", lambda name=name: self.k("get", *name, "-o", "jsonpath={.spec.nodeName}")
            )
            self.waits.append(time.monotonic() - began)
            self.k("delete", *name, "--wait=false")
            self.assertNotEqual(
                self.k(
                    "get", "deployment", "stowage-scheduler", "-n", NAMESPACE, "-o", "jsonpath={.status.readyReplicas}"
                ),
                "",
            )

    def follow_the_manual(self, command: str) -> str:
        """In a checkout in which make image has built the image under test."""
        checkout = self.node.folder / "checkout"
        if not checkout.exists():
            (checkout / "build/image").mkdir(parents=True)
            (checkout / "build/image/tag").write_text(self.tag)
            (checkout / "charts").symlink_to(node.ROOT / "charts")
        before = len(self.waits)
        done = node.chart.command(
            "env",
            "-C",
            checkout,
            "bash",
            "-ec",
            command,
            env={"KUBECONFIG": self.node.kubeconfig, "PATH": f"{pathlib.Path(self.helm).parent}:{os.environ['PATH']}"},
        )
        self.assertGreater(len(self.waits), before, "no pod was bound meanwhile")
        return done.stdout + done.stderr

    def containers(self, namespace: str, selector: str = "") -> dict[str, object]:
        return {
            pod["metadata"]["uid"]: [
                (state["containerID"], state["restartCount"], "deletionTimestamp" in pod["metadata"])
                for state in pod["status"].get("initContainerStatuses", []) + pod["status"]["containerStatuses"]
            ]
            for pod in json.loads(self.k("get", "pods", "-n", namespace, "-l", selector, "-o", "json"))["items"]
        }

    def members(self) -> dict[str, object]:
        return self.containers("default", "stowage.dev/group=db")

    def wait_for_steered_group(self, reason: str) -> None:
        ready = "jsonpath={.status.conditions[?(@.type=='Ready')].reason}"
        node.wait_for(f"kv is {reason}", lambda: self.k("get", "sfg", "kv", "-n", "steered", "-o", ready) == reason)

    @contextlib.contextmanager
    def with_a_forgotten_steered_group(self) -> Iterator[None]:
        """The caller rolls back and upgrades again, although the changelog says to delete such a group first."""
        self.k("apply", "-f", "-", stdin=STEERED)
        self.wait_for_steered_group("AllReady")
        before = self.containers("steered")
        self.assertEqual(len(before), 4, "three members and the pod of the hooks")
        yield
        node.wait_for("no pod is held", lambda: not self.pods("steered", "stowage.dev/steered-by"))
        self.assertEqual(self.containers("steered"), before)
        members = self.containers("steered", "app=kv")
        self.k("delete", "sfg", "kv", "-n", "steered", f"--timeout={LIMIT}")
        node.wait_for("only the members remain", lambda: self.containers("steered") == members)
        self.k("delete", "namespace", "steered", f"--timeout={LIMIT}")

    def check_the_operator(self, text: str) -> None:
        """It rolls out a changed hook, which restarts no container."""
        self.k(
            "patch",
            "sfg",
            "db",
            "-n",
            "default",
            "--type=merge",
            "-p",
            json.dumps({"spec": {"agent": {"postRestart": {"command": ["app", "say", text]}}}}),
        )

        def rolled_out() -> bool:
            group = json.loads(self.k("get", "sfg", "db", "-n", "default", "-o", "json"))
            status = group.get("status", {})
            return (
                status.get("observedGeneration") == group["metadata"]["generation"]
                and status.get("updatedReplicas") == 3
                and any(c["type"] == "Ready" and c["status"] == "True" for c in status["conditions"])
            )

        node.wait_for("the group is ready and updated", rolled_out)

    def check_the_rebalancer(self, spare: str) -> None:
        def placed() -> list[str]:
            return [
                pod["spec"].get("nodeName")
                for pod in self.pods("shop", f"app={spare}")
                if pod["status"]["phase"] == "Running"
            ]

        self.k("cordon", *KEPT)
        self.k("apply", "-f", "-", stdin=WEB.format(name=spare))
        node.wait_for(f"both pods run on {spare}", lambda: placed() == [spare] * 2)
        self.k("uncordon", *KEPT)
        node.wait_for(f"both pods have left {spare}", lambda: [name in KEPT for name in placed()] == [True] * 2)

    def wait_for_programs(self, tag: str) -> None:
        def programs() -> list[object]:
            pods = json.loads(self.k("get", "pods", "-n", NAMESPACE, "-o", "json"))["items"]
            return [
                (pod["spec"]["containers"][0]["image"], state["ready"], state["restartCount"])
                for pod in pods
                for state in pod["status"].get("containerStatuses", [])
            ]

        node.wait_for(f"only programs of {tag} run", lambda: programs() == [(f"stowage:{tag}", True, 0)] * 4)

    def check_a_version(self, tag: str, spare: str) -> None:
        self.wait_for_programs(tag)
        self.check_the_operator(f"checked before {spare}")
        self.check_the_rebalancer(spare)

    @contextlib.contextmanager
    def on_a_cordoned_node(self, *names: str) -> Iterator[list[SingleReplica]]:
        self.k("cordon", KEPT[1])
        replicas = [SingleReplica(self.node, name) for name in names]
        self.k("uncordon", KEPT[1])
        annotations = ("get", "node", KEPT[0], "-o", "jsonpath={.metadata.annotations}")
        before = self.k(*annotations)
        self.k("cordon", KEPT[0])
        wait_for_webhook(self.node)
        yield replicas
        self.assertEqual(self.k(*annotations), before)
        for replica in replicas:
            replica.delete()
        self.k("uncordon", KEPT[0])

    def upgrade(self) -> None:
        self.assertNotIn("WARNING", self.follow_the_manual(command_of_the_manual("tag=$(cat build/image/tag)")))
        self.wait_for_programs(self.tag)

    def roll_back(self, revision: str, earlier: str) -> None:
        self.follow_the_manual(command_of_the_manual("helm history").replace("REVISION", revision))
        self.wait_for_programs(earlier)

    def check_given_back(self, replica: SingleReplica) -> None:
        replica.wait_until_only(replica.first)
        metadata = replica.metadata()
        # Only the webhook reads this annotation. Any other one could keep an autoscaler from evicting the pod.
        metadata["annotations"].pop("stowage.dev/eviction", None)
        self.assertEqual(metadata, replica.original)

    @contextlib.contextmanager
    def during_holds(self) -> Iterator[None]:
        """Starts two holds, and checks that they outlast the caller's change of version and then end correctly."""
        with self.on_a_cordoned_node("drained", "aborted") as (drained, aborted):
            surge = drained.hold()
            aborted_surge = aborted.hold()
            # kubectl retries every five seconds, so it would use any gap in which no webhook answers.
            drain = ("drain", KEPT[0], "--pod-selector=app=drained", f"--timeout={LIMIT}")
            self.node.spawn("drain", self.node.kubectl_path, "--kubeconfig", self.node.kubeconfig, *drain)
            yield
            self.node.assert_running("drain")
            self.assertIsNone(drained.metadata()["deletionTimestamp"])
            self.assertEqual((drained.hold(), aborted.hold()), (surge, aborted_surge))

            drained.make_ready(surge)
            self.assertEqual(self.node.processes.pop("drain").wait(), 0)
            drained.wait_until_only(surge)
            self.k("uncordon", KEPT[0])
            self.check_given_back(aborted)

    def check_a_rollback_without_start_first(self, earlier: str) -> None:
        """This rollback takes away the permission to give pods back, so the manual asks for a command."""
        with self.on_a_cordoned_node("aborted", "retried") as (aborted, retried):
            aborted.hold()
            surge = retried.hold()
            self.roll_back(WITHOUT_START_FIRST, earlier)
            self.assertEqual(self.k("get", "validatingwebhookconfigurations", "-o", "name"), "")

            self.assertEqual(retried.evict(), "")
            retried.wait_until_only(surge)
            plugin = EARLIER / "build/root/usr/bin/kubectl-stowage"
            node.chart.command(plugin, "give-back", "-A", env={"KUBECONFIG": self.node.kubeconfig})
            self.check_given_back(aborted)
            self.assertEqual(aborted.evict(), "")

    def test_pods_are_scheduled_throughout_and_no_member_restarts(self) -> None:
        spares = [name for name in self.node.nodes if name not in KEPT]
        self.k("drain", *spares, f"--timeout={LIMIT}")
        for name in spares:
            self.k("taint", "node", name, f"spare={name}:NoSchedule")
        self.k("uncordon", *spares)
        self.k("annotate", "nodes", *KEPT, "cluster-autoscaler.kubernetes.io/scale-down-disabled=true")
        # A tag that does not tell its version, so that the chart must find the mismatch in the cluster.
        packed = self.node.folder / "earlier.tar"
        archive.write_stowage(packed, "docker.io/library/stowage:earlier", EARLIER / "build/root")
        earlier = self.node.load_archive(packed)
        self.h(
            "install",
            "stowage",
            EARLIER / "charts/stowage",
            "--wait",
            "--timeout",
            LIMIT,
            f"--set=image.tag={earlier}",
            "--set-json",
            f"scheduler={json.dumps(SCHEDULER)}",
        )
        self.k("apply", "-f", "-", stdin=MANIFESTS)
        self.check_a_version(earlier, spares[0])
        members = self.members()
        webhook = f"--set-json=scheduler={json.dumps(WEBHOOK)}"
        self.h("upgrade", "stowage", EARLIER / "charts/stowage", "--reset-then-reuse-values", "--wait", webhook)
        self.wait_for_programs(earlier)
        self.check_the_warning(earlier)

        with concurrent.futures.ThreadPoolExecutor() as threads:
            probes = threads.submit(self.probe)
            try:
                with self.during_holds():
                    self.upgrade()
                self.check_a_version(self.tag, spares[1])
                self.assertEqual(self.members(), members)
                with self.with_a_forgotten_steered_group():
                    with self.during_holds():
                        self.roll_back(WITH_WEBHOOK, earlier)
                    self.check_a_version(earlier, spares[2])
                    self.wait_for_steered_group("SpecInvalid")
                    self.assertEqual(self.members(), members)
                    self.change("upgrade", "--reset-then-reuse-values")
                    self.wait_for_programs(self.tag)
                self.check_a_rollback_without_start_first(earlier)
                self.assertEqual(self.members(), members)
            finally:
                self.stop.set()
                probes.result()
        print(f"{len(self.waits)} pods were bound; the longest wait was {max(self.waits):.1f} s")

    def check_the_warning(self, earlier: str) -> None:
        """An upgrade without a new tag would keep the earlier image."""
        # Between releases, this chart has the same version as the earlier one.
        folder = self.node.folder / "next"
        node.chart.command(self.helm, "package", node.chart.CHART, "--app-version=99.0.0", "--destination", folder)
        done = node.chart.command(
            self.helm,
            "upgrade",
            "stowage",
            next(folder.iterdir()),
            "--namespace",
            NAMESPACE,
            "--reset-then-reuse-values",
            "--dry-run=server",
            env={"KUBECONFIG": self.node.kubeconfig},
        )
        self.assertIn(f"WARNING: the image stowage:{earlier} seems to be of another version", done.stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
