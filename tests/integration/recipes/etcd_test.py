#!/usr/bin/env python3
"""Recovery and conditions of the etcd recipe, beyond what restore_test.py checks for all systems.

tests/integration/recipes/etcd_test.py BUILD [-k WORD]...
"""

import base64
import contextlib
import http.client
import json
import pathlib
import re
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import network
import volumes
from api_server import wait_for
from cluster import Object
from guide import Guide
from workloads import PATIENCE, Group, open_cluster, start_nodes

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()


def write(group: Group) -> set[int]:
    count = len(group.writer.acknowledged)
    with group.writer.writing():
        wait_for("some writes", lambda: len(group.writer.acknowledged) >= count + 10, PATIENCE)
    return set(group.writer.acknowledged)


def await_message(group: Group, pattern: str) -> str:
    def messages() -> str:
        return "\n".join(
            f"{one['type']}={one['status']}: {one.get('message', '')}" for one in group.conditions().values()
        )

    try:
        return wait_for(f"a condition matches {pattern}", lambda: re.search(pattern, messages()), PATIENCE, 1)[0]
    except AssertionError as error:
        raise AssertionError(f"{error}\n{messages()}") from None


def call(group: Group, path: str, body: Object) -> Object:
    with contextlib.closing(http.client.HTTPConnection(group.pods()[0]["status"]["podIP"], 2379, timeout=30)) as line:
        line.request("POST", f"/v3/{path}", json.dumps(body))
        return json.load(line.getresponse())


class Etcd(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = open_cluster(cls.enterClassContext(contextlib.ExitStack()), BUILD, systems=["etcd"])
        cls.cluster.start_kube_scheduler()
        start_nodes([Group(cls.cluster, "etcd")])

    def group(self, namespace: str, name: str = "", replicas: int = 3) -> Group:
        group = Group(self.cluster, "etcd", name, namespace, replicas)
        group.create_namespace()
        self.addCleanup(group.delete)
        return group

    def test_a_removed_shard_returns_with_its_data(self) -> None:
        group, shard = self.group("returning"), Group(self.cluster, "etcd", namespace="returning")
        shard.labels["stowage.dev/shard"] = "1"

        def set_shards(count: int) -> None:
            group.change = lambda objects: objects[-1]["spec"].update(shards=count, shardScaleInPolicy="Allow")
            group.submit()

        set_shards(2)
        shard.await_rest()
        numbers, members = write(shard), call(shard, "cluster/member/list", {})["members"]
        set_shards(1)
        group.await_rest()
        self.assertEqual(shard.pods(), [])
        set_shards(2)
        shard.await_rest()
        self.assertEqual((numbers | write(shard)) - shard.writer.read(), set())
        self.assertEqual(call(shard, "cluster/member/list", {})["members"], members)

    def test_conditions_lead_out_of_a_lost_quorum(self) -> None:
        group = self.group("lost", replicas=5)
        group.apply()
        numbers = write(group)
        lost = ["etcd-0-0", "etcd-0-1", "etcd-0-2"]
        self.cluster.kubectl("delete", "pvc", "-n", "lost", "--wait=false", *(f"data-{pod}" for pod in lost))
        self.cluster.kubectl("delete", "pod", "-n", "lost", *lost)
        self.cluster.shell(await_message(group, r"kubectl exec .* && kubectl delete pod \S+ -n lost"))
        self.cluster.shell(await_message(group, r"(?<=join it, run: )kubectl delete pod \S+ -n lost"))
        group.await_rest()
        self.assertEqual((numbers | write(group)) - group.writer.read(), set())

    def test_each_of_three_shards_gets_its_own_dump(self) -> None:
        group = self.group("sharded")
        group.change = lambda objects: objects[-1]["spec"].update(shards=3)
        shards = [Group(self.cluster, "etcd", namespace=group.namespace) for _ in range(3)]
        for number, shard in enumerate(shards):
            shard.labels["stowage.dev/shard"] = str(number)
        group.submit()
        shards[0].await_rest()
        numbers = [write(shard) and shard.writer.read() for shard in shards]
        self.assertFalse(numbers[0] & numbers[1])
        Guide(group, shards=3).follow(
            "Schedule backups", "Take a backup now", "Delete a damaged group", "Restore a dump"
        )
        group.submit()
        shards[0].await_rest()
        self.assertEqual([shard.writer.read() for shard in shards], numbers)

    def test_one_snapshot_of_an_earlier_version_in_all_volumes(self) -> None:
        original = self.group("original")
        original.apply()
        numbers = write(original)
        snapshot = volumes.snapshot(original, original.members()[0])
        (snapshot / "data/member/stowage-owner").unlink()

        def restore(group: Group) -> None:
            claims = [one for ordinal in range(3) for one in volumes.restored(group, ordinal, snapshot)]
            self.cluster.apply(group.namespace, claims)
            group.apply()
            self.assertEqual(numbers - group.writer.read(), set())

        for copy in (self.group("drill"), self.group("original", "second")):
            restore(copy)
            self.assertFalse(write(copy) & original.writer.read())
            ours, theirs = ({pod["status"]["podIP"] for pod in one.pods()} for one in (original, copy))
            self.assertEqual([pair for pair in network.contacts() if ours & set(pair) and theirs & set(pair)], [])
            copy.delete()
        original.delete()
        restore(original)

    def test_quota_alarm_is_reported_and_its_remedy_works(self) -> None:
        group = self.group("quota")
        group.change = lambda objects: objects[-2]["data"].update({"etcd.yaml": "quota-backend-bytes: 1000000\n"})
        group.apply()
        large = {"key": "IQ==", "value": base64.b64encode(bytes(600_000)).decode()}
        wait_for("the quota", lambda: "space exceeded" in str(call(group, "kv/put", large)), PATIENCE)
        await_message(group, "Available=False: .*etcdctl alarm disarm")

        group.change = lambda objects: None
        group.submit()
        before = group.uids()
        group.request_restart()
        wait_for("new pods", lambda: len(group.uids() - before) == 3, PATIENCE)
        wait_for("ready pods", lambda: len(self.cluster.endpoints("quota")) == 3, PATIENCE)
        for alarm in call(group, "maintenance/alarm", {})["alarms"]:
            call(group, "maintenance/alarm", {**alarm, "action": "DEACTIVATE"})
        write(group)
        await_message(group, "Degraded=False")
        group.await_rest()


if __name__ == "__main__":
    unittest.main()
