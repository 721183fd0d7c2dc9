#!/usr/bin/env python3
"""CPU time and memory of `kubectl stowage simulate` and `explain` on the file of a generated cluster.

The nodes have three sizes and three zones. The pods belong to ReplicaSets of 50 replicas on average, in 40 sizes, and fill 60 %
of the cpu. One ReplicaSet in ten spreads its pods over the zones, and one in twenty keeps them on different nodes.
Settings are environment variables:
  NODES, PODS  of the cluster (default 5000 and 100000)
  REPEAT       runs of each command; the quickest counts (default 3)
  ONLY         only the commands that contain this text
  KEEP         a folder for the generated files, which then stay
  PLUGIN       the program (default build/release/cmd/kubectl-stowage/kubectl-stowage)
docs/background/benchmarks.md has the figures.
"""

from __future__ import annotations

import json
import os
import random
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
ZONE = "topology.kubernetes.io/zone"
HOST = "kubernetes.io/hostname"
Json = dict[str, Any]


def node(number: int) -> Json:
    name, cpu = f"node-{number}", 8 << number % 3
    room = {"cpu": str(cpu), "memory": f"{4 * cpu}Gi", "pods": "110"}
    return {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {"name": name, "uid": name, "labels": {HOST: name, ZONE: "abc"[number // 3 % 3]}},
        "status": {"allocatable": room, "capacity": room},
    }


def pod(name: str, app: str, milli_cpu: int, mebibytes: int, **spec: Any) -> Json:
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": app, "uid": app, "controller": True}
    container = {
        "name": "main",
        "image": f"example.test/{app}:1",
        "resources": {"requests": {"cpu": f"{milli_cpu}m", "memory": f"{mebibytes}Mi"}},
    }
    phase = "Running" if "nodeName" in spec else "Pending"
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {
            "name": name,
            "namespace": "default",
            "uid": name,
            "labels": {"app": app},
            "ownerReferences": [owner],
        },
        "spec": {"schedulerName": "stowage-scheduler", "containers": [container], **spec},
        "status": {"phase": phase},
    }


def spread(app: str, skew: int) -> Json:
    return {
        "topologySpreadConstraints": [
            {
                "maxSkew": skew,
                "topologyKey": ZONE,
                "whenUnsatisfiable": "DoNotSchedule",
                "labelSelector": {"matchLabels": {"app": app}},
            }
        ]
    }


def apart(app: str, key: str) -> Json:
    term = {"topologyKey": key, "labelSelector": {"matchLabels": {"app": app}}}
    return {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}


def placed_pods(nodes: int, count: int) -> Iterator[Json]:
    chance = random.Random(1)
    free = [(8 << number % 3) * 1000 for number in range(nodes)]
    unit = 0.6 * sum(free) / count / 4.5
    number = made = 0
    while made < count:
        number += 1
        app, cpu, per_cpu = f"app-{number}", int(unit * chance.randint(1, 8)), chance.randint(1, 4) if number % 9 else 0
        rules = spread(app, 2) if number % 10 == 0 else apart(app, HOST) if number % 20 == 1 else {}
        replicas = min(chance.randint(1, 99), count - made, nodes // 4)
        places = [place for place in chance.sample(range(nodes), min(nodes, 4 * replicas)) if free[place] >= cpu][
            :replicas
        ]
        for replica, place in enumerate(places):
            free[place] -= cpu
            yield pod(f"{app}-{replica}", app, cpu, max(cpu * per_cpu, 64), nodeName=f"node-{place}", **rules)
        made += len(places)


def write_cluster(path: Path, nodes: int, pods: int) -> None:
    finished = {**pod("finished", "job", 100, 64), "status": {"phase": "Succeeded"}}
    asked = [
        finished,
        pod("too-large", "large", 64000, 1024),
        pod("no-label", "ssd", 100, 64, nodeSelector={"disk": "ssd"}),
        pod("no-zone", "app-2", 100, 64, **apart("app-2", ZONE)),
        pod("preempts", "urgent", 31000, 1024, priority=1000),
    ]
    items = [*map(node, range(nodes)), *placed_pods(nodes, pods), *asked]
    with path.open("w", encoding="utf-8") as out:
        json.dump({"apiVersion": "v1", "kind": "List", "items": items}, out)


def measure(words: list[str], repeat: int) -> tuple[float, float]:
    """Seconds of CPU time, and the peak of resident memory in MB."""
    runs = []
    for _ in range(repeat):
        # The plugin's notes would break up the table.
        with tempfile.TemporaryFile("w+") as notes:
            process = subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=notes)
            _, status, usage = os.wait4(process.pid, 0)
            if os.waitstatus_to_exitcode(status) not in (0, 1):
                notes.seek(0)
                sys.exit(f"{notes.read()}no answer from: {' '.join(words)}")
        runs.append((usage.ru_utime + usage.ru_stime, usage.ru_maxrss * 1024 / 1e6))
    return min(runs)


def run(folder: Path) -> None:
    env = os.environ
    nodes, pods, repeat = int(env.get("NODES", "5000")), int(env.get("PODS", "100000")), int(env.get("REPEAT", "3"))
    plugin = env.get("PLUGIN", str(ROOT / "build/release/cmd/kubectl-stowage/kubectl-stowage"))
    cluster, job = folder / "cluster.json", folder / "job.json"
    if os.fork() == 0:  # a child's peak of memory begins at that of its parent
        write_cluster(cluster, nodes, pods)
        os._exit(0)
    os.wait()
    template = {"spec": pod("job", "job", 4000, 8192)["spec"]}
    job.write_text(
        json.dumps(
            {
                "apiVersion": "batch/v1",
                "kind": "Job",
                "metadata": {"name": "job"},
                "spec": {"parallelism": 1000, "template": template},
            }
        ),
        encoding="utf-8",
    )
    print(
        f"{nodes} nodes, {pods} pods, {cluster.stat().st_size / 1e6:.0f} MB of JSON\n\n"
        "| command | CPU s | of it after loading | peak MB |\n|---|---|---|---|",
        flush=True,
    )
    commands = [
        "explain finished",
        "explain too-large",
        "explain no-label",
        "explain no-zone",
        "explain preempts",
        "explain app-2-0",
        "simulate --remove-node node-2",
        f"simulate -f {job}",
        "simulate --drain",
        "simulate --consolidate",
        "simulate --compare",
        "simulate --details",
    ]
    loading = 0.0  # for a finished pod there is nothing else to do
    for command in commands:
        if loading and env.get("ONLY", "") not in command:
            continue
        seconds, megabytes = measure([plugin, *command.split(), "--from", str(cluster)], repeat)
        loading = loading or seconds
        print(
            f"| `{command.replace(f'{folder}/', '')}` | {seconds:.1f} | {max(seconds - loading, 0):.2f} | {megabytes:.0f} |",
            flush=True,
        )


def main() -> None:
    if len(sys.argv) > 1:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory(prefix="stowage-bench.") as directory:
        run(Path(os.environ.get("KEEP", directory)))


if __name__ == "__main__":
    main()
