#!/usr/bin/env python3
"""Counts the instructions and context switches that one pod costs stowage-scheduler, on a real kube-apiserver.

bench/cluster/pod_cost.py SCHEDULER... [--workload NAME] [--services] [--keep FOLDER]

Counts vary far less than times, so they can show a change of a few per cent. Pods arrive one at a time, after the scheduler
has started. `make bench-cluster` builds the load program that this needs; instructions are counted by valgrind's callgrind.
In the workload `preemption`, all pods wait at the start, as in `make bench-cluster`, and the start of the scheduler counts too.
"""

import argparse
import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))
import measure
import run

NODES, WARM_UP, PODS, RATE = 1000, 100, 500, 50
APPS = 50  # The load program divides the pods among this many apps.
# Under callgrind, the scheduler may still be reading watch events long after its last binding.
SETTLE_SECONDS = 300


def context_switches(pid: int) -> int:
    return sum(
        int(count)
        for status in Path(f"/proc/{pid}/task").glob("*/status")
        for count in re.findall(r"voluntary_ctxt_switches:\s+(\d+)", status.read_text())
    )


def add_services(cluster: run.Cluster, workload: str) -> None:
    for app in (f"{workload}-{number}" for number in range(APPS)):
        service = {"metadata": {"name": app}, "spec": {"selector": {"app": app}, "clusterIP": "None"}}
        cluster.plane.api.must("POST", "/api/v1/namespaces/default/services", service)


def per_pod(program: Path, workload: str, services: bool, counter: Callable[[int], int]) -> float:
    """The growth of `counter` while the pods arrive, until their events are written."""
    waiting, arrivals = (PODS, 0) if workload == "preemption" else (WARM_UP, PODS)
    with tempfile.TemporaryDirectory(prefix="stowage-bench.") as folder, run.Cluster(folder) as cluster:
        load = run.Load(
            cluster,
            "stowage-scheduler",
            workload,
            NODES,
            waiting,
            arrivals,
            run.Settings({"RATE": str(RATE), "STALL": "1200"}),
        )
        try:
            load.until("ready", program.name)
            if services:
                add_services(cluster, workload)
            start = cluster.prepare(program)
            load.command("start")
            pid = start()
            if load.until("drained", program.name)["done"] < waiting:
                sys.exit(f"{program} has not bound all waiting pods")
            measure.Process(pid).settled_cpu(SETTLE_SECONDS)
            before = counter(pid)
            if not arrivals:
                return before / waiting
            load.command("arrive")
            if load.until("arrived", program.name)["done"] < PODS:
                sys.exit(f"{program} has not bound all pods")
            measure.Process(pid).settled_cpu(SETTLE_SECONDS)
            return (counter(pid) - before) / PODS
        finally:
            load.end()


def instructions_per_pod(program: Path, workload: str, services: bool, folder: Path) -> float:
    out, wrapper = folder / f"{program.name}.callgrind", folder / f"{program.name}.sh"
    # Handshakes are left out: the scheduler asks for the server's version on new connections, by the clock and not for pods.
    words = [
        "valgrind",
        "--tool=callgrind",
        "--toggle-collect=SSL_do_handshake",
        "--collect-atstart=yes",
        f"--callgrind-out-file={out}",
        str(program),
    ]
    wrapper.write_text(f'#!/bin/sh\nexec {shlex.join(words)} "$@"\n')
    wrapper.chmod(0o755)
    parts: list[int] = []

    def instructions(pid: int) -> int:
        subprocess.run(["callgrind_control", "--dump", str(pid)], check=True, capture_output=True)
        parts.append(int(re.findall(r"^summary: (\d+)", Path(f"{out}.{len(parts) + 1}").read_text(), re.MULTILINE)[0]))
        return sum(parts)

    return per_pod(wrapper, workload, services, instructions)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument(
        "schedulers", nargs="+", type=Path, metavar="SCHEDULER", help="a release build of stowage-scheduler"
    )
    parser.add_argument(
        "--keep",
        type=Path,
        metavar="FOLDER",
        help="keep callgrind's profiles there; the last numbered one has the pods",
    )
    parser.add_argument("--workload", choices=run.WORKLOADS, default="plain", help="a workload of make bench-cluster")
    parser.add_argument("--services", action="store_true", help="put the pods of each app behind a Service")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="stowage-profiles.") as temporary:
        folder = (arguments.keep or Path(temporary)).resolve()
        folder.mkdir(exist_ok=True)
        for program in map(Path.resolve, arguments.schedulers):
            print(
                f"{program}: {instructions_per_pod(program, arguments.workload, arguments.services, folder):,.0f} instructions and "
                f"{per_pod(program, arguments.workload, arguments.services, context_switches):.1f} context switches for each pod",
                flush=True,
            )


if __name__ == "__main__":
    main()
