#!/usr/bin/env python3
"""Gives the pods of an openb trace to the real scheduler, on a real kube-apiserver with simulated nodes, and compares their nodes and
GPUs with the replay of the same pods in the same order. It fails if the allocation differs by more than 0.3 points.

Only pods that ask for whole GPUs or none take part. Started by `make bench-packing-live`. Settings are environment variables:
  DATA       folder with openb_node_list_gpu_node.csv and openb_pod_list_*.csv
  LIST       default
  PERCENT    of the cluster's GPUs that the pods ask for (default 100)
  SEED       of their order (default 1)
  MODES      of Packing (default: Pack Consolidate)
  SCHEDULER  the program (default build/release/cmd/scheduler/stowage-scheduler)
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "bench/cluster"))
sys.path.append(str(ROOT / "tests"))
from harness import ControlPlane
from waiting import Api, Scheduler, pod, tool, until

TOOLS = ROOT / "tests/tools/tools.sh"
WORKLOAD = ROOT / "build/release/bench/packing_live_workload"
PODS = "/api/v1/namespaces/default/pods"
GPU = "example.test/gpu"
KIND = "example.test/kind"  # the GPU model
CONFIG = """apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
leaderElection: {{leaderElect: false}}
clientConnection: {{kubeconfig: "{}", qps: -1, burst: 1}}
profiles:
- schedulerName: stowage-scheduler
  pluginConfig:
  - name: Packing
    args: {{mode: {}}}
"""
TOLERANCE = 0.3  # points of allocation
Json = dict[str, Any]
Places = list[int | None]  # by pod: the number of its node


def amounts(of: Json) -> dict[str, str]:
    return {"cpu": f"{of['cpu']}m", "memory": str(of["memory"]), **({GPU: str(of["gpu"])} if of["gpu"] else {})}


def node_object(number: int, node: Json) -> Json:
    # The scheduler gets its first nodes in the order of their names.
    name = f"node-{number:05}"
    room = {**amounts(node), "pods": "1000"}  # the trace has no limit of pods
    return {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {"name": name, "labels": {KIND: str(node["kind"])}},
        "status": {"capacity": room, "allocatable": room},
    }


def pod_object(number: int, shape: Json) -> Json:
    asks = amounts(shape)
    spec: Json = {"tolerations": [{"operator": "Exists"}]}
    if shape["kinds"]:
        term = {"matchExpressions": [{"key": KIND, "operator": "In", "values": [str(kind) for kind in shape["kinds"]]}]}
        spec["affinity"] = {
            "nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}
        }
    found: Json = pod(f"pod-{number:06}", asks, **spec)
    if GPU in asks:  # extended resources need equal limits
        found["spec"]["containers"][0]["resources"]["limits"] = {GPU: asks[GPU]}
    return found


def places_of(items: list[Json]) -> Places:
    names = [each["spec"].get("nodeName") for each in sorted(items, key=lambda each: each["metadata"]["name"])]
    return [int(name.removeprefix("node-")) if name else None for name in names]


def allocated(workload: Json, places: Places) -> float:
    """Per cent of the GPUs that pods have."""
    taken: int = sum(
        workload["shapes"][shape]["gpu"] for shape, node in zip(workload["pods"], places) if node is not None
    )
    gpus: int = sum(node["gpu"] for node in workload["nodes"])
    return 100 * taken / gpus


def place(workload: Json, mode: str, folder: Path) -> Places:
    plane = folder / mode
    control_plane = ControlPlane("--no-node-taints", folder=plane)
    try:
        admin = str(control_plane.kubeconfig)
        kubeconfig = control_plane.control("scheduler-identity")
        config = folder / f"{mode}.yaml"
        config.write_text(CONFIG.format(kubeconfig, mode), encoding="utf-8")
        with Api(str(control_plane.kubectl_path), admin) as api:
            api.all("POST", [("/api/v1/nodes", node_object(i, node)) for i, node in enumerate(workload["nodes"])])
            tool(TOOLS, "kubelets-start", plane / "kubelets", admin, os.getpid())
            # Waiting pods are tried by the time of their creation, to the second, then by name. Parallel requests overtake each
            # other at the turn of a second, and a few pods in another order lead to other nodes for all that follow.
            for number, shape in enumerate(workload["pods"]):
                api.call("POST", PODS, pod_object(number, workload["shapes"][shape]))

            def items() -> list[Json]:
                return list(api.call("GET", f"{PODS}?resourceVersion=0")["items"])

            def decided() -> bool:
                return all(
                    any(c["type"] == "PodScheduled" for c in each["status"].get("conditions", [])) for each in items()
                )

            with Scheduler(kubeconfig, folder / f"{mode}.log", "--config", str(config)):
                until("every pod has a node or a condition", decided)
            return places_of(items())
    finally:
        subprocess.run([TOOLS, "kubelets-stop", str(plane / "kubelets")], check=False, capture_output=True)
        control_plane.close()


def main() -> None:
    env = os.environ
    if len(sys.argv) > 1 or not env.get("DATA"):
        sys.exit(__doc__)
    workload = json.loads(
        tool(
            WORKLOAD,
            "--data",
            env["DATA"],
            "--list",
            env.get("LIST", "default"),
            "--percent",
            env.get("PERCENT", "100"),
            "--seed",
            env.get("SEED", "1"),
        )
    )
    print(
        f"{len(workload['nodes'])} nodes, {len(workload['pods'])} pods\n\n"
        "| mode | GPUs allocated by the scheduler | by the replay | pods placed alike |\n|---|---|---|---|",
        flush=True,
    )
    differing = []
    with tempfile.TemporaryDirectory(prefix="stowage-packing-live.") as folder:
        for mode in env.get("MODES", "Pack Consolidate").split():
            real, replayed = place(workload, mode, Path(folder)), workload["placed"][f"Packing/{mode}"]
            alike = sum(one == other for one, other in zip(real, replayed))
            print(
                f"| {mode} | {allocated(workload, real):.2f} % | {allocated(workload, replayed):.2f} % | {alike} |",
                flush=True,
            )
            if abs(allocated(workload, real) - allocated(workload, replayed)) > TOLERANCE:
                differing.append(mode)
    if differing:
        sys.exit(f"the scheduler and the replay differ by more than {TOLERANCE} points: {' '.join(differing)}")


if __name__ == "__main__":
    main()
