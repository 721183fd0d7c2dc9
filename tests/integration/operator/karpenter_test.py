#!/usr/bin/env python3
"""The real Karpenter launches and then consolidates the nodes of StatefulGroups, in a cluster that starts without nodes.
It can use three zones, of which one is cheaper. The control is a StatefulSet with the usual soft rules.

tests/integration/operator/karpenter_test.py BUILD [COPIES]
"""

import collections
import json
import pathlib
import subprocess
import sys
import time
import unittest

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[2]))
from harness.api import MERGE
from harness.commands import run, wait_for
from harness.control_plane import ROOT, ControlPlane
from harness.scenario import KUBE_SCHEDULER, STOWAGE, ZONE
from harness.webhook import free_port

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
COPIES = int(sys.argv.pop(1)) if len(sys.argv) > 1 else 1
TOOLS = ROOT / "tests/tools/tools.sh"
HOSTNAME = "kubernetes.io/hostname"
ON_DEMAND = {"key": "karpenter.sh/capacity-type", "operator": "In", "values": ["on-demand"]}
SHAPES = ((1, 3), (1, 5), (3, 2))
CONTROL = "statefulset"
# Karpenter looks for consolidations every 10 seconds, and checks each one again after 15.
QUIET_SECONDS = 60


def instance_types() -> list[dict]:
    return [
        {
            "name": f"cores-{cores}",
            "architecture": "amd64",
            "operatingSystems": ["linux"],
            "resources": {"cpu": str(cores), "memory": f"{4 * cores}Gi", "pods": "110"},
            "offerings": [
                {
                    "Price": cores * price,
                    "Requirements": [ON_DEMAND, {"key": ZONE, "operator": "In", "values": [zone]}],
                }
                for zone, price in zip("abc", (0.99, 1, 1), strict=True)
            ],
        }
        for cores in (2, 4, 8)
    ]


def pod_template(name: str, scheduler: str) -> dict:
    container = {"name": "main", "image": "example.test/db:1", "resources": {"requests": {"cpu": "1500m"}}}
    return {
        "metadata": {"labels": {"app": name}},
        "spec": {
            "schedulerName": scheduler,
            "nodeSelector": {"karpenter.sh/nodepool": name},
            "containers": [container],
        },
    }


def group(name: str, scheduler: str, shards: int, replicas: int) -> dict:
    spec = {
        "shards": shards,
        "replicas": replicas,
        "consensus": {"type": "Quorum" if replicas > 2 else "PrimaryReplica"},
        "template": pod_template(name, scheduler),
    }
    return {"apiVersion": "stowage.dev/v1alpha1", "kind": "StatefulGroup", "metadata": {"name": name}, "spec": spec}


def stateful_set(name: str, replicas: int, with_rules: bool = True) -> dict:
    selector = {"matchLabels": {"app": name}}
    template = pod_template(name, KUBE_SCHEDULER)
    if with_rules:
        apart = {"weight": 1, "podAffinityTerm": {"topologyKey": HOSTNAME, "labelSelector": selector}}
        template["spec"]["affinity"] = {"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [apart]}}
        template["spec"]["topologySpreadConstraints"] = [
            {"topologyKey": ZONE, "maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway", "labelSelector": selector}
        ]
    policy = "Parallel" if with_rules else "OrderedReady"
    spec = {"replicas": replicas, "podManagementPolicy": policy, "selector": selector, "template": template}
    return {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": name}, "spec": spec}


def fatal_domains(shards: list[list[str]]) -> set[str]:
    """Returns the domains whose failure takes the majority of a shard, which for a pair means both members."""
    return {domain for shard in shards for domain in shard if 2 * shard.count(domain) > len(shard)}


class BesideKarpenter(unittest.TestCase):
    def setUp(self):
        self.launched_zones: dict[str, list[list[str]]] = {}
        run(TOOLS, "build", "karpenter")
        self.plane = plane = self.enterContext(ControlPlane("--no-node-taints"))
        plane.start_controllers("disruption", "statefulset", "garbage-collector", "pod-garbage-collector")
        plane.start_kube_scheduler()
        plane.start_stowage(BUILD)
        source = pathlib.Path(run(TOOLS, "source", "karpenter"))
        for definitions in (source / "pkg/apis/crds", source / "kwok/apis/crds", ROOT / "lib/statefulgroup/crd"):
            plane.kubectl("create", "-f", definitions)
        kinds = ("statefulgroups", "nodepools", "nodeclaims", "kwoknodeclasses")
        wait_for("the CRDs are served", lambda: set(kinds) <= set(plane.kubectl("api-resources").split()))
        self.create({"apiVersion": "karpenter.kwok.sh/v1alpha1", "kind": "KWOKNodeClass", "metadata": {"name": "all"}})
        self.start("kubelets", sys.executable, TOOLS.with_name("hollow_kubelet.py"), plane.kubeconfig)
        self.start(
            "operator",
            BUILD / "cmd/operator/stowage-operator",
            *("--kubeconfig", plane.control("operator-identity"), "--leader-elect=false"),
            *("--bind-address=127.0.0.1", "--secure-port=0"),
        )
        (plane.folder / "types.json").write_text(json.dumps(instance_types()))
        self.start(
            "karpenter",
            *("env", f"KUBECONFIG={plane.kubeconfig}", run(TOOLS, "path", "karpenter"), "--disable-leader-election"),
            *("--disable-cluster-state-observability", "--instance-types-file-path", plane.folder / "types.json"),
            *(f"--metrics-port={free_port()}", f"--health-probe-port={free_port()}"),
        )

    def start(self, name: str, *words: object) -> None:
        with open(self.plane.folder / f"{name}.log", "w") as log:
            process = subprocess.Popen([str(word) for word in words], stdout=log, stderr=log)
        self.addCleanup(process.wait, 60)
        self.addCleanup(process.terminate)

    def create(self, *objects: dict) -> None:
        file = self.plane.folder / "objects.json"
        file.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
        self.plane.kubectl("create", "-f", file)

    def create_with_pool(self, workload: dict) -> None:
        """Each workload has its own nodes, so that none finds room on those of another."""
        node_class = {"group": "karpenter.kwok.sh", "kind": "KWOKNodeClass", "name": "all"}
        spec = {
            "template": {"spec": {"nodeClassRef": node_class, "requirements": [ON_DEMAND]}},
            "disruption": {"consolidateAfter": "Never"},
        }
        self.create(
            {"apiVersion": "karpenter.sh/v1", "kind": "NodePool", "metadata": workload["metadata"], "spec": spec},
            workload,
        )

    def nodes_of_pods(self) -> dict[str, dict[str, str]]:
        """Maps each workload to the nodes of its running pods."""
        nodes = collections.defaultdict(dict)
        for pod in self.plane.api.must("GET", "/api/v1/pods")["items"]:
            if pod["status"]["phase"] == "Running" and "deletionTimestamp" not in pod["metadata"]:
                nodes[pod["metadata"]["labels"]["app"]][pod["metadata"]["name"]] = pod["spec"]["nodeName"]
        return nodes

    def await_consolidation(self, pods: int) -> None:
        """The workload without rules shows that Karpenter has consolidated where it could."""
        # Each node gets room for a second pod, as if a neighbour had left.
        for node in self.plane.api.must("GET", "/api/v1/nodes")["items"]:
            status = {"capacity": {"cpu": "4"}, "allocatable": {"cpu": "4"}}
            self.plane.api.must("PATCH", f"/api/v1/nodes/{node['metadata']['name']}/status", {"status": status}, MERGE)
        for pool in self.plane.api.must("GET", "/apis/karpenter.sh/v1/nodepools")["items"]:
            disruption = {"consolidateAfter": "0s", "budgets": [{"nodes": "100%"}]}
            path = f"/apis/karpenter.sh/v1/nodepools/{pool['metadata']['name']}"
            self.plane.api.must("PATCH", path, {"spec": {"disruption": disruption}}, MERGE)
        last, since = None, 0.0

        def is_quiet() -> bool:
            nonlocal last, since
            if (now := self.nodes_of_pods()) != last:
                last, since = now, time.monotonic()
            is_done = sum(map(len, now.values())) == pods and len(set(now["unruled"].values())) == 1
            return is_done and time.monotonic() - since > QUIET_SECONDS

        wait_for("Karpenter has nothing left to consolidate", is_quiet, 900, 2)

    def check(self, stage: str, workloads: dict[str, tuple[int, int]]) -> None:
        nodes = self.plane.api.must("GET", "/api/v1/nodes")["items"]
        zone_of = {node["metadata"]["name"]: node["metadata"]["labels"][ZONE] for node in nodes}
        placed = self.nodes_of_pods()
        for name, (shards, replicas) in workloads.items():
            members = [node for _, node in sorted(placed[name].items())]
            # valkey-cli makes the first three pods of a StatefulSet primaries, and the others their replicas.
            by_shard = [
                members[shard::shards] if name.startswith(CONTROL) else members[shard * replicas :][:replicas]
                for shard in range(shards)
            ]
            zones = [[zone_of[node] for node in shard] for shard in by_shard]
            launched = sum(node["metadata"]["labels"]["karpenter.sh/nodepool"] == name for node in nodes)
            layout = " ".join(map("".join, zones))
            print(f"{stage}, {name}: on {len(set(members))} of {launched} nodes, in the zones {layout}", flush=True)
            if name.startswith(CONTROL):
                continue
            with self.subTest(stage, group=name):
                self.assertEqual([len(set(shard)) for shard in by_shard], [replicas] * shards)
                if replicas > 2 or not name.startswith("default"):
                    self.assertEqual(len(set(members)), len(members))
                    self.assertEqual(fatal_domains(zones), set())
                else:
                    self.check_pairs(name, members, zones)

    def check_pairs(self, name: str, members: list[str], zones: list[list[str]]) -> None:
        """The nodes are spread like those of the control. But kube-scheduler gives a pod the first node that is ready,
        so a pair can share a zone, in the control too. The group must then say so.
        """
        launched = self.launched_zones.setdefault(name, zones)
        if zones is launched or len({first for first, _ in launched}) == len(launched):
            self.assertEqual(len(set(members)), len(members))
            self.assertEqual(sorted(zone for pair in zones for zone in pair), list("aabbcc"))
        # If the same ordinal is twice in one zone, Karpenter can evict it for a node in the cheaper zone.
        self.assertLessEqual(fatal_domains(zones), fatal_domains(launched))
        reason = "Skewed" if fatal_domains(zones) else "Satisfied"
        self.plane.kubectl(
            "wait", f"sfg/{name}", f'--for=jsonpath={{.status.conditions[?(@.type=="Spread")].reason}}={reason}'
        )

    def test_groups_survive_the_failure_of_a_node_or_zone(self):
        workloads = {}
        for copy in range(COPIES):
            for shards, replicas in SHAPES:
                for kind in (STOWAGE, KUBE_SCHEDULER, CONTROL):
                    name = f"{kind.split('-')[0]}-{shards}x{replicas}-{copy}"
                    workloads[name] = (shards, replicas)
                    is_control = kind == CONTROL
                    self.create_with_pool(
                        stateful_set(name, shards * replicas) if is_control else group(name, kind, shards, replicas)
                    )
        required = group("required-3x2", STOWAGE, 3, 2)
        required["spec"]["topology"] = {
            "failureDomains": [
                {"topologyKey": HOSTNAME, "maxPerDomain": 1, "whenUnsatisfiable": "DoNotSchedule"},
                {"topologyKey": ZONE, "quorumSafe": "Required"},
            ]
        }
        workloads["required-3x2"] = (3, 2)
        self.create_with_pool(required)
        self.create_with_pool(stateful_set("unruled", 2, with_rules=False))
        pods = 2 + sum(shards * replicas for shards, replicas in workloads.values())
        wait_for("all pods run", lambda: sum(map(len, self.nodes_of_pods().values())) == pods, 600, 2)
        self.check("launched", workloads)
        self.await_consolidation(pods)
        self.check("consolidated", workloads)


if __name__ == "__main__":
    unittest.main()
