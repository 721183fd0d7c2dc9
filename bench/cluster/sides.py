"""What gangs.py and devices.py share: they run each scheduler in turn, watch its pods, and print a table of medians."""

import json
import queue
import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path
from statistics import median

import measure
from run import config_text
from waiting import CONTROLPLANE, LIMIT, ROOT, Api, Json, Scheduler, tool


def is_bound(pod: Json) -> bool:
    return "nodeName" in pod["spec"]


def watch_times(api: Api, namespace: str, count: int, reached: Callable[[Json], bool]) -> Callable[[], list[float]]:
    """Watches from now on. The returned function waits until `count` pods have reached the state, and gives their times."""
    result: queue.Queue[list[float]] = queue.Queue()

    def watch(version: str) -> None:
        times: dict[str, float] = {}
        while True:  # the API server ends a watch that falls behind a burst
            for event in api.watch_pods(namespace, version):
                pod = event["object"]
                version = pod["metadata"]["resourceVersion"]
                if reached(pod):
                    times.setdefault(pod["metadata"]["name"], time.monotonic())
                if len(times) == count:
                    result.put(list(times.values()))
                    return

    def await_times() -> list[float]:
        try:
            return result.get(timeout=LIMIT)
        except queue.Empty:
            sys.exit(f"namespace {namespace}: not all pods had their result within {LIMIT:.0f} s")

    threading.Thread(
        target=watch,
        args=(api.call("GET", f"/api/v1/namespaces/{namespace}/pods?limit=1")["metadata"]["resourceVersion"],),
        daemon=True,
    ).start()
    return await_times


def prepare_scheduler(side: str, folder: Path, profile: Json, *kube_flags: str) -> Callable[[], Scheduler]:
    """Returns the function that starts it."""
    config = folder / "scheduler.yaml"
    flags = [f"--config={config}"]
    if side == "stowage":
        program, identity = None, tool(CONTROLPLANE, "scheduler-identity", folder / "cp")
    else:
        program, identity = (
            tool(CONTROLPLANE, "path", "kube-scheduler"),
            tool(CONTROLPLANE, "identity", folder / "cp", "system:kube-scheduler"),
        )
        flags += [*kube_flags, f"--authentication-kubeconfig={identity}", f"--authorization-kubeconfig={identity}"]
    profile = {"schedulerName": "stowage-scheduler", **profile}
    config.write_text(f"{config_text(identity)}profiles: [{json.dumps(profile)}]\n")
    return lambda: Scheduler(identity, folder / "scheduler.log", *flags, program=program)


def figure(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.2f}"


def compare(sides: list[str], repeat: int, run_once: Callable[[str], dict[str, float]]) -> None:
    machine = measure.machine(ROOT)
    print(
        f"{machine['commit']} on {machine['cpus']} x {machine['model']}, load {machine['load']}; {tool(CONTROLPLANE, 'describe')}"
    )
    runs: dict[str, list[dict[str, float]]] = {side: [] for side in sides}
    for turn in range(repeat):
        for side in sides[::-1] if turn % 2 else sides:
            result = run_once(side)
            runs[side].append(result)
            print(
                f"  run {turn + 1}/{repeat}, {side}: "
                + ", ".join(f"{name} {figure(value)}" for name, value in result.items()),
                flush=True,
            )
    columns = list(runs[sides[0]][0])
    print(f"\n| scheduler | {' | '.join(columns)} |\n|---|{'---:|' * len(columns)}")
    for side, results in runs.items():
        print(f"| {side} | {' | '.join(figure(median(each[name] for each in results)) for name in columns)} |")
