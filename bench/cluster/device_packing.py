#!/usr/bin/env python3
"""Plays an openb trace as resource claims with Stowage and with kube-scheduler, on a real kube-apiserver of 1.37 or later.

Settings are environment variables:
  DATA       the folder that has the folder openb (required)
  TRACE      (default multigpu50)
  PERCENT    of the trace's 1,213 nodes (default 100)
  SEED       (default 1)
  SIDES      of: kube-scheduler Consolidate Pack (default: kube-scheduler Pack)
  SCHEDULER  the program (default build/release/cmd/scheduler/stowage-scheduler)
  GENERATOR  the program that writes the objects (default build/release/bench/device_packing)
docs/background/benchmarks-gangs-and-devices.md has the method.
"""

import json
import os
import queue
import sys
import tempfile
import threading
from collections import Counter
from pathlib import Path
from statistics import mean

from gangs import is_unschedulable
from run import Cluster, config_text
from sides import is_bound
from waiting import CONTROLPLANE, LIMIT, ROOT, Api, Json, Scheduler, pod, tool

DRA = "/apis/resource.k8s.io/v1"
PODS = "/api/v1/namespaces/default/pods"
CLAIMS = f"{DRA}/namespaces/default/resourceclaims"


def fresh(given: Json) -> Json:
    """Without the metadata that the API server sets."""
    return {**given, "metadata": {"name": given["metadata"]["name"]}}


def start_scheduler(side: str, folder: Path) -> Scheduler:
    config = folder / "scheduler.yaml"
    flags = [f"--config={config}"]
    profile: Json = {"schedulerName": "stowage-scheduler"}
    if side == "kube-scheduler":
        program, identity = (
            tool(CONTROLPLANE, "path", side),
            tool(CONTROLPLANE, "identity", folder / "cp", "system:kube-scheduler"),
        )
        flags += [f"--authentication-kubeconfig={identity}", f"--authorization-kubeconfig={identity}"]
    else:
        program, identity = None, tool(CONTROLPLANE, "scheduler-identity", folder / "cp")
        profile["pluginConfig"] = [{"name": "Packing", "args": {"mode": side}}]
    config.write_text(f"{config_text(identity)}profiles: [{json.dumps(profile)}]\n")
    return Scheduler(identity, folder / "scheduler.log", *flags, program=program)


def play(api: Api, arrivals: list[Json]) -> float:
    """Creates one pod at a time, and deletes it if it does not fit. Returns the per cent of the GPUs that are allocated."""
    decided: queue.Queue[Json] = queue.Queue()

    def watch(version: str) -> None:
        for event in api.watch_pods("default", version):
            if is_bound(event["object"]) or is_unschedulable(event["object"]):
                decided.put(event["object"])
            if event["object"]["metadata"]["name"] == "end":
                return

    watcher = threading.Thread(target=watch, args=(api.call("GET", PODS)["metadata"]["resourceVersion"],), daemon=True)
    watcher.start()
    arrived = allocated = 0.0
    samples = []
    for arrival in arrivals:
        name, spec = arrival["pod"]["metadata"]["name"], arrival["pod"]["spec"]
        api.call(
            "POST",
            PODS,
            pod(name, spec["containers"][0]["resources"]["requests"], resourceClaims=spec.get("resourceClaims", [])),
        )
        try:
            while (seen := decided.get(timeout=LIMIT))["metadata"]["name"] != name:
                pass
        except queue.Empty:
            sys.exit(f"{name} had no result within {LIMIT:.0f} s: {api.call('GET', f'{PODS}/{name}')['status']}")
        if is_bound(seen):
            allocated += arrival["percent"]
        else:
            api.call("DELETE", f"{PODS}/{name}")
        arrived += arrival["percent"]
        if arrived >= 99.5:
            samples.append(allocated)
    api.call("POST", PODS, pod("end", {}, schedulerName="nobody"))
    watcher.join(LIMIT)
    return mean(samples)


def check_claims(api: Api) -> None:
    """The bound pods, and only they, have devices, which are on their nodes and not overused."""
    nodes = {
        each["metadata"]["name"]: each["spec"]["nodeName"] for each in api.call("GET", PODS)["items"] if is_bound(each)
    }
    used: Counter[tuple[str, str]] = Counter()
    for claim in api.call("GET", CLAIMS)["items"]:
        name, results = (
            claim["metadata"]["name"],
            claim["status"].get("allocation", {}).get("devices", {}).get("results", []),
        )
        if {each["pool"] for each in results} != ({nodes[name]} if name in nodes else set()):
            sys.exit(f"{name} is on node {nodes.get(name)}, and has the devices {results}")
        for each in results:
            used[each["pool"], each["device"]] += int(each["consumedCapacity"]["compute"])
    if max(used.values()) > 100:
        sys.exit(f"a device is overused: {used.most_common(1)}")


def run_once(side: str, objects: Json) -> float:
    with (
        tempfile.TemporaryDirectory(prefix="stowage-bench.") as folder,
        Cluster(folder),
        Api(tool(CONTROLPLANE, "path", "kubectl"), f"{folder}/cp/admin.kubeconfig") as api,
    ):
        for key, path in (
            ("nodes", "/api/v1/nodes"),
            ("classes", f"{DRA}/deviceclasses"),
            ("slices", f"{DRA}/resourceslices"),
        ):
            api.all("POST", ((path, fresh(each)) for each in objects[key]))
        api.all("POST", ((CLAIMS, fresh(each["claim"])) for each in objects["arrivals"] if "claim" in each))
        with start_scheduler(side, Path(folder)):
            allocated = play(api, objects["arrivals"])
        check_claims(api)
    return allocated


def main() -> None:
    env = os.environ
    sides = env.get("SIDES", "kube-scheduler Pack").split()
    if len(sys.argv) > 1 or "DATA" not in env or set(sides) - {"kube-scheduler", "Consolidate", "Pack"}:
        sys.exit(__doc__)
    objects = json.loads(
        tool(
            env.get("GENERATOR", ROOT / "build/release/bench/device_packing"),
            "--data",
            env["DATA"],
            "--workloads",
            env.get("TRACE", "multigpu50"),
            "--percent-of-nodes",
            env.get("PERCENT", "100"),
            "--json",
            env.get("SEED", "1"),
        )
    )
    gpus = sum(len(each["spec"]["devices"]) for each in objects["slices"])
    print(
        f"{len(objects['nodes'])} nodes, {gpus} GPUs, {len(objects['arrivals'])} pods; {tool(CONTROLPLANE, 'describe')}",
        flush=True,
    )
    for side in sides:
        print(f"{side}: {run_once(side, objects):.2f} % of the GPUs allocated", flush=True)


if __name__ == "__main__":
    main()
