#!/usr/bin/env python3
"""How the ZooKeeper recipe chooses a seed and elects a leader, with real servers.

tests/integration/recipes/zookeeper_test.py BUILD [unittest's arguments]
"""

import contextlib
import pathlib
import shlex
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import network
import volumes
from api_server import wait_for
from workloads import Group, create_all, open_cluster

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()


class Zookeeper(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = open_cluster(cls.enterClassContext(contextlib.ExitStack()), BUILD, systems=["zookeeper"])
        cls.group = Group(cls.cluster, "zookeeper")
        create_all([cls.group])

    def snapshot_with(self, number: int) -> pathlib.Path:
        pod = self.group.pods()[0]
        with contextlib.closing(self.group.client(pod["status"]["podIP"], 60)) as connection:
            connection.prepare()
            connection.write(number)
            # A member can apply a write before it has logged it.
            _, volume = self.cluster.volume(self.group.namespace, f"data-{pod['metadata']['name']}")
            path = f"/numbers/{number}".encode()
            wait_for("the log has the write", lambda: any(path in log.read_bytes() for log in volume.glob("*/log.*")))
        return volumes.snapshot(self.group, pod)

    def restore(self, group: Group, folders: dict[int, pathlib.Path]) -> None:
        for ordinal, folder in folders.items():
            self.cluster.apply(group.namespace, volumes.restored(group, ordinal, folder))
        group.apply()
        for pod in group.pods():
            with contextlib.closing(group.client(pod["status"]["podIP"], 60)) as connection:
                connection.line.sync("/")
                lines = connection.line.get("/zookeeper/config")[0].decode().splitlines()
            voters = [line.split("=")[1].split(".")[0] for line in lines if "participant" in line]
            self.assertEqual(voters, [f"{group.name}-0-{ordinal}" for ordinal in range(3)])
            _, volume = self.cluster.volume(group.namespace, f"data-{pod['metadata']['name']}")
            self.assertIn("quorum.auth.serverRequireSasl=true", (volume / "conf/zoo.cfg").read_text().split())

    def server_logs(self) -> str:
        files = self.cluster.folder.glob(f"nodes/logs/{self.group.namespace}_*_zookeeper.log")
        return "".join(file.read_text(errors="replace") for file in files)

    def test_java_soon_forgets_that_a_name_was_missing(self) -> None:
        """Starts another JVM with the server's options, and reads the setting that takes effect."""
        options = "$(grep -hsz ^-D /proc/[0-9]*/cmdline | grep -zv jmxremote | xargs -0)"
        java = "$(grep -hszE '(^|/)java$' /proc/[0-9]*/cmdline | head -zn1 | xargs -0)"
        script = shlex.quote(f"{java} {options} -XshowSettings:security:properties -version 2>&1")
        settings = self.cluster.shell(
            f"kubectl exec zookeeper-0-0 -n {self.group.namespace} -c zookeeper -- bash -c {script}"
        )
        self.assertIn("networkaddress.cache.negative.ttl=1", settings.split())

    def test_a_follower_waits_for_a_new_leader_that_opens_its_port_late(self) -> None:
        leader = self.group.members()[0]["metadata"]
        before = self.server_logs()
        with network.opening_late(2888, milliseconds=1200):
            self.cluster.kubectl("delete", "pod", leader["name"], "--namespace", self.group.namespace)
            self.group.await_rest(without=frozenset([leader["uid"]]))
        after = self.server_logs()
        # Both messages are from ZooKeeper's class Learner.
        self.assertGreater(after.count("tries=0"), before.count("tries=0"))
        self.assertEqual(after.count("retries exceeded"), before.count("retries exceeded"))

    def test_a_second_group_in_the_namespace_starts_from_the_newest_copy(self) -> None:
        second = Group(self.cluster, "zookeeper", "staging")
        older, newer = self.snapshot_with(1), self.snapshot_with(2)
        self.restore(second, {0: older, 1: newer, 2: older})
        self.snapshot_with(3)
        self.assertEqual(second.writer.read() & {1, 2, 3}, {1, 2})
        second.delete()

    def test_another_members_volume_seeds_a_group_of_the_same_name(self) -> None:
        snapshot = self.snapshot_with(4)
        self.group.delete()
        self.restore(self.group, {2: snapshot})
        self.assertIn(4, self.group.writer.read())


if __name__ == "__main__":
    unittest.main(failfast=True)
