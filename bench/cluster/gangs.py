#!/usr/bin/env python3
"""Measures one large gang with Stowage and with kube-scheduler, on a real kube-apiserver and etcd of 1.37 or later.

Each member needs a node of its own. The first group fits. The second is as large, and finds too few free nodes.
Settings are environment variables:
  NODES      nodes (default 1000)
  MEMBERS    pods of a group: more than half of NODES, and at most NODES (default 512)
  SIDES      of: kube-scheduler kube-scheduler-batching stowage (default: all)
  REPEAT     runs of each scheduler (default 3); the table has medians
  SCHEDULER  the program (default build/release/cmd/scheduler/stowage-scheduler)
docs/benchmarks-gangs-and-devices.md explains the columns.
"""
import json
import os
import queue
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path
from statistics import median

import measure
from run import Cluster, config_text
from waiting import CONTROLPLANE, LIMIT, ROOT, Api, Json, Scheduler, node, pod, tool

SIDES = ["kube-scheduler", "kube-scheduler-batching", "stowage"]
GATE = "--feature-gates=GenericWorkload=true"
# kube-scheduler reuses the scores of identical pods only in a profile without default spread constraints.
BATCHING = {"pluginConfig": [{"name": "PodTopologySpread", "args": {"defaultingType": "List"}}]}


def is_bound(member: Json) -> bool:
    return "nodeName" in member["spec"]


def is_unschedulable(member: Json) -> bool:
    """Stowage's report of an incomplete group does not count."""
    return any(each.get("reason") == "Unschedulable" and not each["message"].startswith("waiting") for each in member["status"].get("conditions", []))


def submit(api: Api, name: str, members: int, reached: Callable[[Json], bool]) -> list[float]:
    """Creates a group in a namespace of its name. Returns when each member reached the state, in seconds since the group was complete."""
    api.call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
    api.call("POST", f"/apis/scheduling.k8s.io/v1beta1/namespaces/{name}/podgroups",
             {"metadata": {"name": name}, "spec": {"schedulingPolicy": {"gang": {"minCount": members}}}})
    path = f"/api/v1/namespaces/{name}/pods"
    *others, last = (pod(f"member-{i}", {"cpu": "6", "memory": "24Gi"}, schedulingGroup={"podGroupName": name}) for i in range(members))
    api.all("POST", ((path, member) for member in others))
    result: queue.Queue[list[float]] = queue.Queue()

    def watch(version: str) -> None:
        times: dict[str, float] = {}
        while True:  # the API server ends a watch that falls behind a burst
            for event in api.watch_pods(name, version):
                member = event["object"]
                version = member["metadata"]["resourceVersion"]
                if reached(member):
                    times.setdefault(member["metadata"]["name"], time.monotonic())
                if len(times) == members:
                    result.put(list(times.values()))
                    return

    threading.Thread(target=watch, args=(api.call("GET", f"{path}?limit=1")["metadata"]["resourceVersion"],), daemon=True).start()
    start = time.monotonic()
    api.call("POST", path, last)
    try:
        return [moment - start for moment in result.get(timeout=LIMIT)]
    except queue.Empty:
        sys.exit(f"group {name}: not all members had their result within {LIMIT:.0f} s")


def check_nodes(api: Api, name: str, expected: int) -> None:
    nodes = {member["spec"]["nodeName"] for member in api.call("GET", f"/api/v1/namespaces/{name}/pods")["items"] if is_bound(member)}
    if len(nodes) != expected:
        sys.exit(f"group {name} is on {len(nodes)} nodes instead of {expected}")


def start_scheduler(side: str, folder: Path) -> Scheduler:
    config = folder / "scheduler.yaml"
    flags = [f"--config={config}"]
    if side == "stowage":
        program, identity = None, tool(CONTROLPLANE, "scheduler-identity", folder / "cp")
    else:
        program, identity = tool(CONTROLPLANE, "path", "kube-scheduler"), tool(CONTROLPLANE, "identity", folder / "cp", "system:kube-scheduler")
        flags += [GATE, f"--authentication-kubeconfig={identity}", f"--authorization-kubeconfig={identity}"]
    profile = {"schedulerName": "stowage-scheduler", **(BATCHING if side == "kube-scheduler-batching" else {})}
    config.write_text(f"{config_text(identity)}profiles: [{json.dumps(profile)}]\n")
    return Scheduler(identity, folder / "scheduler.log", *flags, program=program)


def run_once(side: str, nodes: int, members: int) -> dict[str, float]:
    with (tempfile.TemporaryDirectory(prefix="stowage-bench.") as folder,
          Cluster(folder, GATE, "--runtime-config=scheduling.k8s.io/v1beta1=true"),
          Api(tool(CONTROLPLANE, "path", "kubectl"), f"{folder}/cp/admin.kubeconfig") as api):
        api.all("POST", (("/api/v1/nodes", node(number)) for number in range(nodes)))
        with start_scheduler(side, Path(folder)) as scheduler:
            process = measure.Process(scheduler.process.pid)
            before = process.settled_cpu()
            bound = submit(api, "fits", members, is_bound)
            cpu = process.settled_cpu() - before
            reported = submit(api, "waits", members, is_unschedulable)
        check_nodes(api, "fits", members)
        check_nodes(api, "waits", 0)
    return {"pods/s": members / max(bound), "first bound s": min(bound), "CPU s": cpu, "first report s": min(reported), "last report s": max(reported)}


def figure(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.2f}"


def main() -> None:
    nodes, members, repeat = (int(os.environ.get(name, default)) for name, default in (("NODES", 1000), ("MEMBERS", 512), ("REPEAT", 3)))
    sides = os.environ.get("SIDES", "").split() or SIDES
    if len(sys.argv) > 1 or not members <= nodes < 2 * members or repeat < 1 or set(sides) - set(SIDES):
        sys.exit(__doc__)
    machine = measure.machine(ROOT)
    print(f"{machine['commit']} on {machine['cpus']} x {machine['model']}, load {machine['load']}; {tool(CONTROLPLANE, 'describe')}")
    runs: dict[str, list[dict[str, float]]] = {side: [] for side in sides}
    for turn in range(repeat):
        for side in sides[::-1] if turn % 2 else sides:
            result = run_once(side, nodes, members)
            runs[side].append(result)
            print(f"  run {turn + 1}/{repeat}, {side}: " + ", ".join(f"{name} {figure(value)}" for name, value in result.items()), flush=True)
    columns = list(runs[sides[0]][0])
    print(f"\n| scheduler | {' | '.join(columns)} |\n|---|{'---:|' * len(columns)}")
    for side, results in runs.items():
        print(f"| {side} | {' | '.join(figure(median(each[name] for each in results)) for name in columns)} |")


if __name__ == "__main__":
    main()
