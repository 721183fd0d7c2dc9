#!/usr/bin/env python3
"""How close `kubectl stowage simulate --consolidate` comes to the cost that `--compare` promises, from spread starts.

The default scores of kube-scheduler place the pods first, in a random order. All pods are marked movable.
  small   services of 0.1 to 2 cores fill half of 200 nodes of 16 cores
  mixed   the same on 200 nodes in four sizes
  openb   pods of that trace with whole GPUs or none ask for half of the GPUs
  CN, HN  the instances at the start of dlrm2025, without their limits per node, on nodes that they fill to 60 %
Settings are environment variables:
  DATA    the folder with openb/ and dlrm2025/; without it, only the generated clusters
  SEEDS   how many (default 3)
  ONLY    only this cluster
  KEEP    a folder for the generated files, which then stay
  PLUGIN  the program (default build/release/cmd/kubectl-stowage/kubectl-stowage)
docs/benchmarks.md has the figures.
"""
from __future__ import annotations

import csv
import json
import math
import os
import random
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[2]
PLUGIN = os.environ.get("PLUGIN", str(ROOT / "build/release/cmd/kubectl-stowage/kubectl-stowage"))
DATA = os.environ.get("DATA", "")
Json = dict[str, Any]


class Size(NamedTuple):
    cores: float
    gib: float
    gpus: int = 0

    def resources(self) -> dict[str, str]:
        gpus = {"nvidia.com/gpu": str(self.gpus)} if self.gpus else {}
        return {"cpu": f"{round(self.cores * 1000)}m", "memory": f"{round(self.gib * 1024)}Mi", **gpus}


Start = tuple[list[Size], list[tuple[str, Size]]]  # nodes, and pods with their workloads


def services(nodes: list[Size], chance: random.Random) -> Start:
    pods: list[tuple[str, Size]] = []
    left = sum(node.cores for node in nodes) / 2
    while left > 0:
        cores = chance.choice([0.1, 0.1, 0.25, 0.25, 0.5, 0.5, 1, 2])
        replicas = chance.randint(2, 20)
        pods += [(f"app-{len(pods)}", Size(cores, cores * chance.choice([1, 2, 4])))] * replicas
        left -= replicas * cores
    return nodes, pods


def rows(name: str) -> list[dict[str, str]]:
    with (Path(DATA) / name).open(encoding="utf-8") as file:
        return list(csv.DictReader(file))


def openb(chance: random.Random) -> Start:
    def size(row: dict[str, str], gpus: str) -> Size:
        return Size(int(row["cpu_milli"]) / 1000, int(row["memory_mib"]) / 1024, int(row[gpus]))
    nodes = [size(row, "gpu") for row in rows("openb/openb_node_list_gpu_node.csv")]
    tasks = [row for row in rows("openb/openb_pod_list_default.csv") if row["num_gpu"] == "0" or row["gpu_milli"] == "1000"]
    chance.shuffle(tasks)
    pods, left = [], sum(node.gpus for node in nodes) / 2
    while left > 0:
        task = tasks.pop()
        pods.append((task["name"], size(task, "num_gpu")))
        left -= int(task["num_gpu"])
    return nodes, pods


def dlrm(role: str) -> Start:
    shape = next(row for row in rows("dlrm2025/node_shapes.csv") if row["role"] == role)
    node = Size(float(shape["cpu"]), float(shape["memory_gib"]), int(shape["gpu"]))
    pods = [(row["app_name"].replace("_", "-"), Size(float(row["cpu_request"]), float(row["memory_request"]), int(row["gpu_request"])))
            for row in rows("dlrm2025/disaggregated_DLRM_trace.csv") if row["role"] == role and not row["creation_time"]]
    bound = max(sum(size[at] for _, size in pods) / node[at] for at in range(3) if node[at])
    return [node] * math.ceil(bound / 0.6), pods


def simulate(*words: str | Path) -> Json:
    done = subprocess.run([PLUGIN, "simulate", "-o", "json", *words], stdout=subprocess.PIPE, check=False)
    if done.returncode not in (0, 1):
        sys.exit(f"no answer from: simulate {' '.join(map(str, words))}")
    answer: Json = json.loads(done.stdout)
    return answer


def write(path: Path, items: list[Json]) -> Path:
    path.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}), encoding="utf-8")
    return path


def spread_start(path: Path, start: Start, chance: random.Random) -> Path:
    nodes = [{"apiVersion": "v1", "kind": "Node", "metadata": {"name": f"n{i}", "labels": {"kubernetes.io/hostname": f"n{i}"}},
              "status": {"allocatable": {**size.resources(), "pods": "110"}}} for i, size in enumerate(start[0])]
    pods: dict[str, Json] = {}
    for i, (app, size) in enumerate(chance.sample(start[1], len(start[1]))):
        owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": app, "uid": app, "controller": True}
        container = {"name": "main", "image": "app", "resources": {"requests": size.resources(), "limits": size.resources()}}
        pods[f"p{i:05}"] = {"apiVersion": "v1", "kind": "Pod", "spec": {"containers": [container]}, "metadata": {
            "name": f"p{i:05}", "ownerReferences": [owner], "annotations": {"stowage.dev/movable": "true"}}}
    placed = simulate("--from", write(path, nodes), "-f", write(path.with_suffix(".pods"), list(pods.values())))["pods"]
    for each in placed:
        pods[each["name"]]["spec"]["nodeName"] = each["node"]
    return write(path, nodes + [pod for pod in pods.values() if pod["spec"]["nodeName"]])


def measure(cluster: Path) -> list[float]:
    promise, plan = simulate("--compare", "--from", cluster), simulate("--consolidate", "--from", cluster)
    moved = [move["name"] for step in plan["steps"] for move in step["moves"]]
    if len(moved) != len(set(moved)):
        sys.exit(f"{cluster}: a pod moves twice")
    workers = plan["workers"]
    # The first sentence of --compare may itself come from a plan.
    ideal = next(row for row in promise["policies"] if row["name"] == "consolidate")
    promised, planned = ideal["costInUse"], workers["cost"] - plan["saving"]["cost"]
    return [workers["nodes"], plan["input"]["pods"], ideal["nodesInUse"], len(plan["nodesThatStay"]),
            len(moved), 100 * promised / workers["cost"], 100 * planned / workers["cost"], 100 * (planned / promised - 1)]


def run(folder: Path) -> None:
    starts: dict[str, Callable[[random.Random], Start]] = {
        "small": lambda chance: services([Size(16, 64)] * 200, chance),
        "mixed": lambda chance: services([Size(cores, 4 * cores) for cores in (4, 8, 16, 32)] * 50, chance)}
    if DATA:
        starts.update({"openb": openb, "CN": lambda _: dlrm("CN"), "HN": lambda _: dlrm("HN")})
    print("| cluster | nodes | pods | nodes left: `--compare` | `--consolidate` | moves | cost left: `--compare` | `--consolidate` | "
          "above the promise, at most |\n" + "|---" * 9 + "|", flush=True)
    for name, start in starts.items():
        if os.environ.get("ONLY", name) != name:
            continue
        runs = []
        for seed in range(1, int(os.environ.get("SEEDS", "3")) + 1):
            chance = random.Random(seed)
            runs.append(measure(spread_start(folder / f"{name}-{seed}.json", start(chance), chance)))
        means = [statistics.mean(column) for column in zip(*runs)]
        cells = [f"{each:,.0f}" for each in means[:5]] + [f"{each:.1f} %" for each in (*means[5:7], max(each[7] for each in runs))]
        print(f"| {name} | {' | '.join(cells)} |", flush=True)


def main() -> None:
    if len(sys.argv) > 1:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory(prefix="stowage-bench.") as directory:
        run(Path(os.environ.get("KEEP", directory)))


if __name__ == "__main__":
    main()
