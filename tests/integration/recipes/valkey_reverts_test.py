#!/usr/bin/env python3
"""Reverts changes of the shards of examples/valkey-cluster, and drains a primary, while a client writes.

tests/integration/recipes/valkey_reverts_test.py BUILD [CurrentAgent | ReleasedAgent] [-k WORD]...

faults_test.py lists the variables.
"""

import collections
import contextlib
import pathlib
import sys
import time
import unittest
from collections.abc import Callable

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
from api_server import run, wait_for
from cluster import IMAGE, ROOT, Object
from valkey_cluster import ERRORS, Client, ShardedGroup, await_healthy, call, slot_owners
from workloads import PATIENCE, open_cluster
from writer import NUMBERS

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
SLOTS = 16384


class CurrentAgent(unittest.TestCase):
    @classmethod
    def agent_build(cls) -> pathlib.Path:
        return BUILD

    @classmethod
    def setUpClass(cls) -> None:
        agents = manifests.agents(cls.agent_build())
        stack = cls.enterClassContext(contextlib.ExitStack())
        cls.cluster = cluster = open_cluster(stack, BUILD, loses_nodes=True, systems=["valkey"])
        cls.group = ShardedGroup(cluster)
        cluster.start_nodes([cls.group.pool], manifests.images(["valkey"], BUILD, cluster.folder) | {IMAGE: agents})
        cls.group.create()

    def members(self, shard: int) -> list[Object]:
        """Returns the pods of the shard, starting with the primary."""
        pods = self.cluster.pods(self.group.namespace, {"stowage.dev/shard": str(shard)})
        return sorted(pods, key=lambda pod: pod["metadata"]["labels"].get("stowage.dev/role") != "primary")

    def slots_by_address(self) -> collections.Counter:
        counts = collections.Counter()
        with contextlib.suppress(*ERRORS):
            for first, last, primary, *_ in call(self.members(0)[0], "CLUSTER", "SLOTS"):
                counts[primary[0].decode()] += last - first + 1
        return counts

    def slots_of_last_shard(self) -> int:
        counts = self.slots_by_address()
        return sum(counts[pod["status"].get("podIP")] for pod in self.members(3))

    def runs_in_last_shard(self, hook: str) -> bool:
        records = [pod["metadata"]["annotations"].get("stowage.dev/last-hook", "") for pod in self.members(3)]
        return any(f'"hook":"{hook}"' in record for record in records)

    def under_writes(self, name: str, action: Callable[[], None]) -> list[str]:
        """Returns the errors of the failed writes. No acknowledged write may be lost."""
        client = Client(self.group)
        with client.writing(NUMBERS):
            action()
            self.group.await_rest()
            await_healthy(self.group)
        causes = collections.Counter(client.errors).most_common(3)
        print(f"{time.strftime('%T')} {name}: {len(client.acknowledged)} writes, failed: {causes}", flush=True)
        self.assertEqual(client.acknowledged - client.read(), set())
        return client.errors

    def revert(self, shards: int, changed: int, moments: dict[str, Callable[[], bool]]) -> None:
        self.group.set_shards(shards)
        for name, has_come in moments.items():

            def change_and_revert(name: str = name, has_come: Callable[[], bool] = has_come) -> None:
                self.group.request_shards(changed)
                wait_for(f"the moment: {name}", has_come, PATIENCE, 0.01)
                self.group.request_shards(shards)

            with self.subTest(name):
                errors = self.under_writes(f"{shards} to {changed} shards, reverted {name}", change_and_revert)
                self.assertEqual([error for error in errors if "CLUSTERDOWN" in error or "down" in error], [])
                wait_for("all agree on the slots", lambda: len(set(map(slot_owners, self.group.pods()))) == 1)
                counts = self.slots_by_address().values()
                self.assertEqual(len(counts), shards)
                # valkey-cli calls a cluster balanced if each primary is within 2 % of its share.
                self.assertLessEqual(max(abs(count * shards / SLOTS - 1) for count in counts), 0.021)

    def test_a_scale_in_is_reverted(self) -> None:
        slots = self.slots_of_last_shard
        self.revert(
            4,
            3,
            {
                "early": lambda: self.runs_in_last_shard("remove-shard"),
                "halfway": lambda: slots() < 3000,
                "late": lambda: slots() == 0,
            },
        )

    def test_a_scale_out_is_reverted(self) -> None:
        slots = self.slots_of_last_shard
        self.revert(
            3,
            4,
            {
                "early": lambda: self.runs_in_last_shard("join"),
                "halfway": lambda: slots() > 0,
                "late": lambda: slots() > 4000,
            },
        )

    def test_a_shard_returns_with_a_member_that_had_no_pod_during_its_removal(self) -> None:
        def remove_and_add() -> None:
            # Cordoning would start a switchover to the replica that is about to be deleted.
            nodes, taint = self.cluster.nodes(self.group.pool), "example.com/full:NoSchedule"
            self.cluster.kubectl("taint", "nodes", *nodes, taint)
            self.cluster.kubectl("delete", "pod", "-n", self.group.namespace, self.members(3)[1]["metadata"]["name"])
            self.group.set_shards(3)
            self.cluster.kubectl("taint", "nodes", *nodes, f"{taint}-")
            self.group.set_shards(4)

        self.group.set_shards(4)
        self.assertEqual(self.under_writes("a removal without the replica", remove_and_add), [])

    def test_a_repeated_join_succeeds_although_its_handshakes_are_slow(self) -> None:
        self.group.set_shards(4)
        primary, replica = self.members(3)
        name, owners = replica["metadata"]["name"], slot_owners(primary)
        others = " ".join(self.members(shard)[0]["status"]["podIP"] for shard in range(3))
        variables = {"NEW_SHARD": "true", "SHARD": 3, "DESIRED_SHARDS": 4, "OTHER_SHARD_IPS": others}
        variables |= {"LEADER_IP": primary["status"]["podIP"], "HOST": f"{name}."}
        # The server then completes handshakes only once a second.
        call(replica, "CONFIG", "SET", "hz", 1)
        self.addCleanup(call, replica, "CONFIG", "SET", "hz", 10)
        env = " ".join(f"STOWAGE_{key}='{value}'" for key, value in variables.items())
        self.cluster.shell(
            f"kubectl exec {name} -n {self.group.namespace} -c valkey -- env {env} bash /recipe/member.sh join"
        )
        self.assertEqual(slot_owners(primary), owners)

    def test_a_drain_of_the_primary_fails_no_more_writes_during_a_removal(self) -> None:
        def drain() -> None:
            node = self.members(3)[0]["spec"]["nodeName"]
            selector = "--pod-selector=stowage.dev/shard=3"
            self.cluster.kubectl("drain", node, "--delete-emptydir-data", selector, f"--timeout={PATIENCE}s")
            self.cluster.kubectl("uncordon", node)

        def remove_and_drain() -> None:
            self.group.request_shards(3)
            wait_for("the removal runs", lambda: self.runs_in_last_shard("remove-shard"), PATIENCE, 0.01)
            drain()

        self.group.set_shards(4)
        without_removal = self.under_writes("a drain", drain)
        self.assertLessEqual(len(self.under_writes("a drain during a removal", remove_and_drain)), len(without_removal))


class ReleasedAgent(CurrentAgent):
    """Running pods keep the agent of the last release after the operator has been upgraded."""

    @classmethod
    def agent_build(cls) -> pathlib.Path:
        return pathlib.Path(run(ROOT / "tests/tools/released.sh", "operator")) / "build/dev"


if __name__ == "__main__":
    unittest.main()
