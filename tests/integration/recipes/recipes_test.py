#!/usr/bin/env python3
"""The examples with their real programs, while a client writes every 10 ms. No acknowledged write may be lost, and the leader's
Service never selects two pods. Pauses are printed, not judged. All systems run at the same time.

tests/integration/recipes/recipes_test.py BUILD [unittest's arguments]

  STOWAGE_RECIPES           systems, of etcd valkey postgresql zookeeper (default: the first three)
  STOWAGE_RECIPES_RESTARTS  rolling restarts (default 1; 20 in `make full`)
  STOWAGE_RECIPES_DRAINS    rounds in which every node is drained (default 1; 5 in `make full`)
  STOWAGE_RECIPES_SEED      of the times at which the operator is killed (default 1)
  STOWAGE_RECIPES_FORMER    a folder like examples/: groups start with its recipes, and are updated (default: former/)
  STOWAGE_RECIPES_IPV6      a prefix such as fd00:: whose addresses are local: pods get those
  STOWAGE_RECIPES_PATIENCE  the seconds that each step may take (default 600)
  STOWAGE_RECIPES_KEEP      a new folder that keeps all logs and volumes

On a slow disk the client writes less often. TMPDIR=/dev/shm puts the volumes into memory.
"""

import contextlib
import json
import os
import pathlib
import random
import statistics
import sys
import threading
import time
import unittest
from collections.abc import Callable
from typing import Any

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
from clients import CLIENTS
from workloads import SYSTEMS, Group, create_all, open_cluster, side_by_side

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
RESTARTS = int(os.environ.get("STOWAGE_RECIPES_RESTARTS") or 1)
DRAINS = int(os.environ.get("STOWAGE_RECIPES_DRAINS") or 1)
SEED = int(os.environ.get("STOWAGE_RECIPES_SEED") or 1)


def measure(group: Group, situation: str, rounds: int, action: Callable[[Any], None]) -> None:
    writer, pauses = group.writer, []
    before, failed = len(writer.acknowledged), writer.failed
    leaders = group.cluster.leaders.setdefault((group.namespace, group.name), [])
    began, leaders_before = time.monotonic(), len(leaders)
    with writer.writing():
        for number in range(1, rounds + 1):
            action(group)
            pause = writer.longest_pause()
            pauses.append(pause.seconds)
            print(
                f"  {group.namespace}, {situation} {number}: longest pause {pause.seconds:.2f} s, "
                f"until {time.strftime('%T', time.localtime(pause.end))} {pause.errors[:3] + pause.errors[3:][-2:]}",
                flush=True,
            )
    seconds, lost = (time.monotonic() - began) / rounds, writer.lost()
    print(
        f"{group.system}, {rounds} x {situation} of {seconds:.0f} s: {len(lost)} of "
        f"{len(writer.acknowledged) - before} acknowledged writes lost; "
        f"{writer.failed - failed} writes failed; longest pause {max(pauses):.2f} s, in the median round "
        f"{statistics.median(pauses):.2f} s; the leader moved {len(leaders) - leaders_before} times",
        flush=True,
    )
    if lost:
        raise AssertionError(f"{group.system} lost {len(lost)} acknowledged writes: {lost[:20]}")


def take_present_recipe(group: Group) -> None:
    group.recipes = manifests.EXAMPLES
    group.apply()


def change_password(group: Group) -> None:
    """The steps of the recipe's page."""
    old, new = group.password, group.password[::-1]
    if group.system == "valkey":
        group.set_secret({"password": old, "other-password": new})
        group.restart()
        group.password = new
        group.set_secret({"password": new, "other-password": old})
        group.restart()
    else:
        group.writer.until_it_works(
            lambda to: to.line.run(f"ALTER ROLE postgres PASSWORD '{new}'; ALTER ROLE standby PASSWORD '{new}'")
        )
        group.password = new
    group.set_secret({"password": new})
    group.restart()


class Recipes(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.cluster = open_cluster(stack, BUILD)
        cls.groups = [Group(cls.cluster, system) for system in SYSTEMS]
        former = [group for group in cls.groups if (manifests.FORMER / group.system).is_dir()]
        for group in former:
            group.recipes = manifests.FORMER
        create_all(cls.groups)
        if former:
            side_by_side(former, lambda group: measure(group, "update from the former recipe", 1, take_present_recipe))

    def test_rolling_restarts(self) -> None:
        side_by_side(self.groups, lambda group: measure(group, "restart", RESTARTS, Group.restart))

    def test_drains(self) -> None:
        side_by_side(self.groups, lambda group: measure(group, "drain of all nodes", DRAINS, Group.drain_all))

    def test_a_new_password_replaces_the_old_one(self) -> None:
        def check(group: Group) -> None:
            if group.system not in ("valkey", "postgresql"):
                return
            old = group.password
            measure(group, "change of the password", 1, change_password)
            for address in self.cluster.endpoints(group.namespace):
                with self.assertRaisesRegex(Exception, "password"):
                    CLIENTS[group.system](address, 60, old).read()

        side_by_side(self.groups, check)

    def test_network_policies_select_the_members_and_open_their_ports(self) -> None:
        for group in self.groups:
            policy = json.loads(
                self.cluster.kubectl(
                    "create",
                    "--dry-run=server",
                    "--output=json",
                    "--namespace",
                    group.namespace,
                    "-f",
                    manifests.EXAMPLES / group.system / "network-policy.yaml",
                )
            )["spec"]
            pods = self.cluster.pods(group.namespace, policy["podSelector"]["matchLabels"])
            self.assertEqual(len(pods), group.replicas)
            containers = pods[0]["spec"]["initContainers"] + pods[0]["spec"]["containers"]
            self.assertEqual(
                {port["port"] for rule in policy["ingress"] for port in rule["ports"]},
                {port["containerPort"] for container in containers for port in container.get("ports", [])},
            )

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
            side_by_side(self.groups, lambda group: measure(group, "scale 3 to 5 to 3", 1, out_and_in))
        finally:
            done.set()
            killer.join()
        print(f"the operator was killed {len(kills)} times (seed {SEED})")


if __name__ == "__main__":
    unittest.main()
