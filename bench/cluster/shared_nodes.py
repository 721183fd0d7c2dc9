#!/usr/bin/env python3
"""Measures Stowage beside the real kube-scheduler: the time to bind, and the pods that kubelets reject.

bench/cluster/shared_nodes.py BUILD...      for example build/release, and the build of an earlier version

ONLY=time_to_bind runs just the scenario of that name.
"""

import os
import pathlib
import statistics
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests"))
from harness import wait_for
from harness.scenario import KUBE_SCHEDULER, Scenario, SharedCluster


def time_to_bind(scenario: Scenario) -> str:
    """kube-scheduler gets 20 pods a second, and a pod of an absent scheduler stays pending."""
    scenario.add_nodes(20, cores=8)
    scenario.add_pod("orphan", "absent-scheduler", cpu="1")
    begin = time.monotonic()
    for i in range(300):
        time.sleep(max(0.0, begin + i / 20 - time.monotonic()))
        scenario.add_pod(f"theirs-{i}", KUBE_SCHEDULER)
        if i % 2 == 0:
            scenario.add_pod(f"ours-{i}", scenario.scheduler, cpu="250m")
    scenario.await_running(150, "ours")
    times = [seconds for name, seconds in scenario.kubelets.seconds_to_bind.items() if name.startswith("ours")]
    return f"median {1000 * statistics.median(times):.1f} ms, longest {1000 * max(times):.0f} ms"


def two_bursts(scenario: Scenario) -> str:
    """Two Jobs start at once, and together fill all nodes."""
    scenario.add_nodes(25)
    scenario.add_workload("Job", "theirs", KUBE_SCHEDULER, 100, cpu="500m")
    scenario.add_workload("Job", "ours", scenario.scheduler, 100, cpu="500m")
    wait_for(
        "200 pods are bound",
        lambda: len(scenario.kubelets.seconds_to_bind) >= 225 or len(scenario.kubelets.rejected) > 6,
    )
    return f"{len(scenario.kubelets.rejected)} of {len(scenario.kubelets.seconds_to_bind) - 25} pods rejected"


def unrouted_placeholders(scenario: Scenario) -> str:
    """Each pod preempts a placeholder of kube-scheduler."""
    scenario.add_nodes(10)
    scenario.add_workload("Deployment", "spare", KUBE_SCHEDULER, 10, cpu="3", priorityClassName="placeholder")
    scenario.await_running(10, "spare")
    for i in range(10):
        scenario.add_pod(f"real-{i}", scenario.scheduler, cpu="3")
        time.sleep(1.5)
    return f"{len(scenario.running('real'))} of 10 preemptors run, {len(scenario.kubelets.rejected)} pods rejected"


def main() -> None:
    builds = [pathlib.Path(name).resolve() for name in sys.argv[1:]]
    if not builds or not all(build.is_dir() for build in builds):
        sys.exit(__doc__)
    for build in builds:
        print(build)
        with SharedCluster(build) as cluster:
            for play in (time_to_bind, two_bursts, unrouted_placeholders):
                if os.environ.get("ONLY", "") not in play.__name__:
                    continue
                result, control = cluster.with_control(play)
                print(f"  {play.__name__}: {result}. kube-scheduler alone: {control}", flush=True)


if __name__ == "__main__":
    main()
