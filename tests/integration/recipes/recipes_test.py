#!/usr/bin/env python3
"""The examples with their real programs, while a client writes every 10 ms. No acknowledged write may be lost, and the leader's
Service never selects two pods. Pauses are printed, not judged. All systems run at the same time.

tests/integration/recipes/recipes_test.py BUILD [unittest's arguments]

  STOWAGE_RECIPES           systems, of etcd valkey postgresql zookeeper (default: the first three)
  STOWAGE_RECIPES_RESTARTS  rolling restarts (default 1; 20 in `make full`)
  STOWAGE_RECIPES_DRAINS    rounds in which every node is drained (default 1; 5 in `make full`)
  STOWAGE_RECIPES_COMPARE   1: also restart and drain a StatefulSet of each system, except ZooKeeper. Its losses are only printed
  STOWAGE_RECIPES_SEED      of the times at which the operator is killed (default 1)
  STOWAGE_RECIPES_KEEP      a new folder that keeps all logs and volumes

On a slow disk the client writes less often. TMPDIR=/dev/shm puts the volumes into memory.
"""
import concurrent.futures
import contextlib
import os
import pathlib
import random
import statistics
import sys
import tempfile
import threading
import time
import unittest
from collections.abc import Callable

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
from cluster import Cluster
from workloads import Group, StatefulSet, Workload

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
SYSTEMS = (os.environ.get("STOWAGE_RECIPES") or "etcd valkey postgresql").split()
RESTARTS = int(os.environ.get("STOWAGE_RECIPES_RESTARTS") or 1)
DRAINS = int(os.environ.get("STOWAGE_RECIPES_DRAINS") or 1)
COMPARE = os.environ.get("STOWAGE_RECIPES_COMPARE") == "1"
SEED = int(os.environ.get("STOWAGE_RECIPES_SEED") or 1)
KEEP = os.environ.get("STOWAGE_RECIPES_KEEP")


def measure(workload: Workload, situation: str, rounds: int, action: Callable[[Workload], None]) -> None:
    writer, pauses, began = workload.writer, [], time.monotonic()
    before = len(writer.acknowledged)
    with writer.writing():
        for number in range(1, rounds + 1):
            action(workload)
            pause = writer.longest_pause()
            pauses.append(pause.seconds)
            print(f"  {workload.namespace}, {situation} {number}: longest pause {pause.seconds:.2f} s, "
                  f"until {time.strftime('%T', time.localtime(pause.end))} {pause.errors[:3] + pause.errors[3:][-2:]}", flush=True)
    seconds, lost = (time.monotonic() - began) / rounds, writer.lost()
    print(f"{workload.system} as {workload.kind}, {rounds} x {situation} of {seconds:.0f} s: {len(lost)} of {len(writer.acknowledged) - before} "
          f"acknowledged writes lost; longest pause {max(pauses):.2f} s, in the median round {statistics.median(pauses):.2f} s", flush=True)
    if lost and isinstance(workload, Group):
        raise AssertionError(f"{workload.system} lost {len(lost)} acknowledged writes: {lost[:20]}")


class Recipes(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        folder = pathlib.Path(KEEP or stack.enter_context(tempfile.TemporaryDirectory(prefix="stowage-recipes."))).resolve()
        folder.mkdir(exist_ok=not KEEP)
        images = manifests.images(SYSTEMS, BUILD, folder)
        cls.cluster = Cluster(stack, folder, BUILD)
        cls.groups = [Group(cls.cluster, system) for system in SYSTEMS]
        cls.all = cls.groups + [StatefulSet(cls.cluster, system) for system in SYSTEMS if COMPARE and system != "zookeeper"]
        cls.cluster.start_nodes([workload.namespace for workload in cls.all], images)
        cls.side_by_side(cls.all, lambda workload: workload.create())

    @classmethod
    def side_by_side(cls, workloads: list[Workload], action: Callable[[Workload], None]) -> None:
        with concurrent.futures.ThreadPoolExecutor(len(workloads)) as pool:
            results = {workload.namespace: pool.submit(action, workload) for workload in workloads}
        failures = [f"{name}: {result.exception()}\n{cls.logs(name)}" for name, result in results.items() if result.exception()]
        if failures or cls.cluster.violations:
            raise AssertionError("\n".join(failures + cls.cluster.violations))

    @classmethod
    def logs(cls, namespace: str) -> str:
        files = [*sorted(cls.cluster.folder.glob(f"nodes/logs/{namespace}_*")), cls.cluster.folder / "operator.log"]
        return "\n".join(f"--- {file.name}\n{file.read_text(errors='replace')[-1500:]}" for file in files)

    def test_rolling_restarts(self) -> None:
        self.side_by_side(self.all, lambda workload: measure(workload, "restart", RESTARTS, Workload.restart))

    def test_drains(self) -> None:
        self.side_by_side(self.all, lambda workload: measure(workload, "drain of all nodes", DRAINS, Workload.drain_all))

    def test_scaling_while_the_operator_is_killed(self) -> None:
        done, times, kills = threading.Event(), random.Random(SEED), []

        def kill() -> None:
            # Later operators may live longer, so that a slow machine gets through.
            while not done.wait(times.uniform(1, 8 + len(kills))):
                self.cluster.kill_operator()
                self.cluster.start_operator()
                kills.append(1)

        def out_and_in(group: Group) -> None:
            group.scale(5)
            group.scale(3)

        killer = threading.Thread(target=kill)
        killer.start()
        try:
            self.side_by_side(self.groups, lambda group: measure(group, "scale 3 to 5 to 3", 1, out_and_in))
        finally:
            done.set()
            killer.join()
        print(f"the operator was killed {len(kills)} times (seed {SEED})")


if __name__ == "__main__":
    unittest.main()
