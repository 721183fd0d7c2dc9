#!/usr/bin/env python3
"""Pastes the blocks of docs/guides/backups.md after mistakes and failures, beside other groups and objects.

tests/integration/recipes/backup_guide_test.py BUILD [-k WORD]...

The groups run etcd. restore_test.py follows the guide for every recipe.
"""

import contextlib
import itertools
import json
import pathlib
import re
import sys
import unittest
from collections.abc import Iterator

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
from api_server import wait_for
from cluster import STORAGE
from guide import IMAGES, PAGE, Guide, Neighbour, dumps
from workloads import PATIENCE, Group, open_cluster, start_nodes

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
KINDS = "cronjobs,configmaps,jobs,pvc,statefulgroups"
# The commands of the guide of 0.7.0.
FORMER_SCHEDULE = (
    'sed -E "s/(value|backup-of): etcd/\\1: $GROUP/" examples/etcd/backup/cronjob.yaml | kubectl apply -n "$NS" -f -'
)
FORMER_RESTORE = (
    'sed -E "s/(data-|restore-of: )etcd/\\1$GROUP/g" examples/etcd/backup/restore.yaml | kubectl apply -n "$NS" -f -'
)
FAILING_KUBECTL = """#!/bin/sh
echo >> ~/calls
[ "$(wc -l < ~/calls)" != "$FAILING_CALL" ] || exit 1
PATH=${PATH#*:} exec kubectl "$@"
"""


def write(group: Group, *numbers: int) -> None:
    with contextlib.closing(group.client(group.members()[0]["status"]["podIP"], 60)) as connection:
        for number in numbers:
            connection.write(number)


class BackupGuide(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = open_cluster(cls.enterClassContext(contextlib.ExitStack()), BUILD, systems=["etcd"])
        cls.cluster.pool_size = 3
        cls.cluster.start_kube_scheduler()
        cls.cluster.kubectl("delete", "storageclass", STORAGE["metadata"]["name"])
        cls.cluster.apply("default", [STORAGE | {"volumeBindingMode": "WaitForFirstConsumer"}])
        start_nodes([Group(cls.cluster, "etcd")], IMAGES)

    def start(self, group: Group, number: int) -> Guide:
        self.addCleanup(group.delete)
        group.create()
        write(group, number)
        return Guide(group)

    def objects(self, namespace: str) -> dict[str, object]:
        items = json.loads(self.cluster.kubectl("get", KINDS, "-n", namespace, "-o", "json"))["items"]
        return {
            f"{one['kind']}/{one['metadata']['name']}": (one["metadata"]["uid"], one.get("spec"), one.get("data"))
            for one in items
        }

    def policy(self, volume: str) -> str:
        return self.cluster.get(f"/api/v1/persistentvolumes/{volume}")["spec"]["persistentVolumeReclaimPolicy"]

    def with_each_call_failing(self, guide: Guide, heading: str) -> Iterator[None]:
        """Pastes the block again and again. Each time a later call of kubectl fails, and the last time none does."""
        (guide.home / "bin").mkdir(exist_ok=True)
        (guide.home / "bin/kubectl").write_text(FAILING_KUBECTL)
        (guide.home / "bin/kubectl").chmod(0o755)
        for call in itertools.count(1):
            guide.shell.run(f": > ~/calls; export FAILING_CALL={call} PATH=~/bin:$PATH")
            pasted = guide.paste(heading)
            guide.shell.run("PATH=${PATH#*:}")
            yield
            if len((guide.home / "calls").read_text().splitlines()) < call:
                self.assertEqual(pasted.failures, [], pasted.output)
                return

    def test_each_group_gets_its_own_data_back(self) -> None:
        first = Group(self.cluster, "etcd", namespace="two")
        second = Neighbour(first)
        guide, other = self.start(first, 1), self.start(second, 2)
        for one in (guide, other):
            one.follow("Schedule backups", "Take a backup now")
        write(first, 3)
        guide.follow("Take a backup now", "Copy dumps off the cluster")
        self.assertEqual(guide.archive().stat().st_mode & 0o077, 0)
        self.assertNotIn(guide.folder, guide.archive().parents)
        self.assertIn(max(dumps(first)), guide.follow("List the dumps"))
        kept = dumps(first), dumps(second)

        manifest = other.shell.run('examples/backup/backups.sh print "$SYSTEM" "$NS" "$GROUP"')
        self.assertIn("secretName: other-tls", manifest)

        other.set(ARCHIVE=guide.archive())
        other.refuse("Copy dumps into a cluster", "the archive has the dumps of the group etcd")
        other.refuse("Schedule backups", "writes the dumps of the group etcd", "--claim etcd-backups")
        guide.follow("Stop backups")
        other.follow("Schedule backups", options="--claim etcd-backups")
        other.refuse("Take a backup now", "the claim has the dumps of the group etcd, not of other")
        other.follow("Schedule backups", options="--claim other-backups")
        guide.follow("Delete a damaged group")
        guide.refuse("Restore a dump", "the dumps of the group other, not of etcd", "--claim other-backups")
        guide.refuse("Restore a dump", "has no backup 20200101T000000Z", "--dump 20200101T000000Z")
        guide.follow("Delete a damaged group", "Restore a dump")
        first.apply()
        self.assertEqual((first.writer.read(), second.writer.read()), ({1, 3}, {2}))
        self.assertTrue((dumps(first), dumps(second)) == kept, "the dumps have changed")

    def test_mistakes_change_nothing(self) -> None:
        group = Group(self.cluster, "etcd", "db", "default")
        guide = self.start(group, 1)
        self.cluster.kubectl("create", "cronjob", "db-backup", "--image=db", "--schedule=@daily", "-n", "default")
        for name in ("web", "shop", "db"):
            self.cluster.kubectl("create", "configmap", name, "--from-literal=mine=yes", "-n", "default")
        before = self.objects("default")
        guide.refuse("Schedule backups", "db-backup already exists")
        guide.refuse("Delete a damaged group", "has no claim db-backups")
        guide.refuse("Restore a dump", "has no claim db-backups")
        guide.refuse("Suspend backups", "has no CronJob")
        guide.follow("Stop backups")
        guide.set(SYSTEM="valkey")
        for heading in ("Schedule backups", "Delete a damaged group"):
            guide.refuse(heading, "runs etcd, not valkey")
        headings = re.findall(r"^## (.*)\n(?:(?!## ).*\n)*?<!-- run by", PAGE.read_text(), re.MULTILINE)
        self.assertIn("Delete a damaged group", headings)
        for heading, variable in itertools.product(headings, ("SYSTEM", "NS", "GROUP")):
            guide.shell.run(f"SYSTEM=etcd NS=default GROUP=db; unset {variable}")
            self.assertTrue(guide.paste(heading).failures, f"{heading} without {variable}")
        self.assertEqual(self.objects("default"), before)
        self.assertEqual(group.writer.read(), {1})

    def test_failures_and_deletions_lose_nothing(self) -> None:
        group = Group(self.cluster, "etcd", "shop", "failures")
        guide = self.start(group, 1)
        guide.follow("Schedule backups")
        volume, folder = self.cluster.volume(group.namespace, "shop-backups")
        self.assertEqual(self.policy(volume), "Retain")
        guide.follow("Take a backup now", "Copy dumps off the cluster")
        kept, archive = dumps(group), guide.archive()
        content = archive.read_bytes()
        for heading in ("Copy dumps off the cluster", "Copy dumps into a cluster"):
            for _ in self.with_each_call_failing(guide, heading):
                self.assertEqual({file.read_bytes() == content for file in archive.parent.iterdir()}, {True})
                self.assertTrue(dumps(group) == kept, "the dumps have changed")
        self.cluster.kubectl("delete", "pods", "-n", group.namespace, "-l", "!stowage.dev/group")

        write(group, 2)
        members = dict(self.cluster.volume(group.namespace, f"data-shop-0-{ordinal}") for ordinal in range(3))
        for _ in self.with_each_call_failing(guide, "Delete a damaged group"):
            if "StatefulGroup/shop" not in self.objects(group.namespace):
                self.assertEqual({self.policy(name) for name in members}, {"Retain"})
        for ordinal, name in enumerate(members):
            self.cluster.kubectl("wait", f"pv/{name}", "--for=jsonpath={.status.phase}=Released")
            guide.set(VOLUME=name)
            guide.follow("Recover the dumps of a deleted namespace", options=f"--claim data-shop-0-{ordinal}")
        group.apply()
        self.assertEqual(group.writer.read(), {1, 2})
        guide.follow("Delete a damaged group")

        guide.set(VOLUME=volume)
        guide.refuse("Delete a retained volume", "")  # The volume is in use.
        guide.follow("Stop backups")
        self.assertTrue(dumps(group) == kept, "the dumps have changed")
        self.cluster.kubectl("delete", "pvc", "shop-backups", "-n", group.namespace)
        for name in (volume, *members):
            self.cluster.kubectl("wait", f"pv/{name}", "--for=jsonpath={.status.phase}=Released")
        guide.follow("Recover the dumps of a deleted namespace", "Restore a dump")
        self.assertEqual(self.cluster.volume(group.namespace, "shop-backups"), (volume, folder))
        group.apply()
        self.assertEqual(group.writer.read(), {1})

        name, path = members.popitem()
        guide.set(VOLUME=name)
        guide.refuse("Recover the dumps of a deleted namespace", "not a released volume of the claim")
        guide.follow("Delete a retained volume")
        wait_for("the volume is deleted", lambda: not path.exists(), PATIENCE)

    def test_the_objects_and_dumps_of_0_7_0(self) -> None:
        group = Group(self.cluster, "etcd", "web", "former")
        guide = self.start(group, 1)
        guide.shell.run(FORMER_SCHEDULE)
        guide.follow("Take a backup now", "Suspend backups")
        record = self.cluster.volume(group.namespace, "etcd-backups")[1] / ".group"
        record.unlink()
        guide.follow("Delete a damaged group", "Restore a dump")
        group.apply()
        self.assertEqual(group.writer.read(), {1})

        # The old claim has the name that the claim of this group would get.
        second = Group(self.cluster, "etcd", namespace=group.namespace)
        other = self.start(second, 2)
        for heading in ("Schedule backups", "Delete a damaged group", "Restore a dump"):
            other.refuse(heading, "writes the dumps of the group web")
        guide.refuse("Restore a dump", "may also have dumps of other groups")

        guide.follow("Resume backups", "Take a backup now")
        self.assertEqual(record.read_text(), "web\n")
        other.shell.run(f"GROUP=third; {FORMER_RESTORE}; GROUP=etcd")
        self.cluster.kubectl("wait", "job/etcd-restore", "-n", "former", "--for=condition=Failed", "--timeout=2m")
        self.assertIn("the dumps of the group web, not of third", self.cluster.logs("former"))

        kept = dumps(group, "etcd-backups")
        guide.follow("Schedule backups")
        self.cluster.kubectl("delete", "cronjob", "etcd-backup", "-n", "former")
        other.follow("Schedule backups", options="--claim etcd-dumps")
        for one in (guide, other):
            one.follow("Take a backup now")
        self.assertEqual((len(dumps(group)), len(dumps(second, "etcd-dumps"))), (1, 1))
        self.assertTrue(dumps(group, "etcd-backups") == kept, "the older dumps have changed")


if __name__ == "__main__":
    unittest.main()
