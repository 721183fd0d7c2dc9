#!/usr/bin/env python3
"""Runs kubectl stowage switchover on each recipe while clients write. faults_test.py lists the variables.

tests/integration/recipes/switchover_test.py BUILD
"""

import concurrent.futures
import contextlib
import pathlib
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
from api_server import wait_for
from workloads import PATIENCE, SYSTEMS, Group, clients_of, create_all, open_cluster, side_by_side

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
NOT_IN_SYNC = "is not an available voting member of shard 0 that is in sync"


def names(group: Group) -> list[str]:
    return [pod["metadata"]["name"] for pod in group.members()]


def switch_over(group: Group, flags: str = "") -> str:
    """Returns the name of the new leader."""
    group.cluster.shell(f"kubectl stowage switchover {group.name} -n {group.namespace} {flags}")
    group.await_rest()
    print(f"{group.system}, switchover {flags}: longest pause {group.writer.longest_pause().seconds:.1f} s", flush=True)
    return names(group)[0]


def refusals(group: Group) -> int:
    events = group.cluster.get(f"/api/v1/namespaces/{group.namespace}/events")["items"]
    refused = (event for event in events if event["reason"] == "SwitchoverFailed" and NOT_IN_SYNC in event["message"])
    return sum(event.get("series", event).get("count") or 1 for event in refused)


def switch_over_to(group: Group, wanted: str) -> str:
    """A former leader can still be catching up although the group is ready. The request is then refused."""

    def attempt() -> str:
        before = refusals(group)
        try:
            return switch_over(group, f"--shard 0 --to {wanted}")
        except AssertionError as error:
            if NOT_IN_SYNC not in str(error):
                wait_for(f"a refusal that explains: {error}", lambda: refusals(group) > before, 10)
            return ""

    return wait_for(f"{wanted} is in sync", attempt, interval=1)


def cordon_two_of_three(group: Group) -> tuple[list[str], str]:
    """Returns the members that lead afterwards, in order, and the member whose node stays."""
    leader, follower, staying = group.members()
    nodes = [pod["spec"]["nodeName"] for pod in (follower, leader)]
    leaders = group.cluster.leaders[group.namespace, group.name]
    before, names_by_uid = len(leaders), {pod["metadata"]["uid"]: pod["metadata"]["name"] for pod in group.pods()}
    group.cluster.kubectl("cordon", *nodes)
    wait_for("a switchover", lambda: leaders[before:], PATIENCE)
    group.cluster.kubectl("uncordon", *nodes)
    group.await_rest()
    return [names_by_uid[uid] for uid in leaders[before:]], staying["metadata"]["name"]


def switch_over_during_a_copy(group: Group) -> str:
    """The copy is slow, and has the user and the stream of Patroni's copy for a new member. Returns its error."""
    primary, standby, _ = group.members()
    copy = (
        f"kubectl exec {standby['metadata']['name']} -n {group.namespace} -c postgresql -- sh -c "
        f"'PGPASSWORD=$PATRONI_REPLICATION_PASSWORD timeout 120 pg_basebackup -h {primary['status']['podIP']} "
        "-U standby -D /tmp/copy -X stream --checkpoint=fast --max-rate=32k'"
    )
    streams = "SELECT 1 FROM pg_stat_replication WHERE application_name = 'pg_basebackup' AND state = 'streaming'"
    with concurrent.futures.ThreadPoolExecutor() as threads:
        copying = threads.submit(group.cluster.shell, copy)
        wait_for("the copy", lambda: group.writer.until_it_works(lambda one: one.line.run(streams)), PATIENCE, 0.5)
        switch_over(group)
        return str(copying.exception())


class Switchover(unittest.TestCase):
    def test_the_leader_moves_without_a_restart_or_a_lost_write(self) -> None:
        cluster = open_cluster(self.enterContext(contextlib.ExitStack()), BUILD)
        groups = [Group(cluster, system) for system in SYSTEMS]
        create_all(groups)
        side_by_side(groups, self.check)

    def check(self, group: Group) -> None:
        uids, first = group.uids(), names(group)[0]
        with clients_of(group) as writers:
            if group.system == "zookeeper":
                with self.assertRaisesRegex(AssertionError, r"\n.*switchover"):
                    switch_over(group)
                self.assertEqual(names(group)[0], first)
            else:
                self.assertNotEqual(switch_over(group), first)
                for wanted in reversed(names(group)[1:]):
                    self.assertEqual(switch_over_to(group, wanted), wanted)
                if group.system == "postgresql":
                    self.assertIn("pg_basebackup: error", switch_over_during_a_copy(group))
                for _ in range(3):
                    leaders, staying = cordon_two_of_three(group)
                    self.assertEqual(leaders, [staying])
        self.assertEqual([writer.lost() for writer in writers], [[], []])
        self.assertEqual(group.uids(), uids)


if __name__ == "__main__":
    unittest.main()
