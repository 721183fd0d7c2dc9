#!/usr/bin/env python3
"""Tests how examples/postgresql treats Patroni's scope and ConfigMaps. restore_test.py has the restores of all recipes.

tests/integration/recipes/postgresql_test.py BUILD [-k WORD]...

faults_test.py lists the variables.
"""

import concurrent.futures
import contextlib
import json
import pathlib
import re
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
import network
import volumes
from api_server import wait_for
from clients import pg8000
from cluster import ROOT, Object
from workloads import PATIENCE, Group, clients_of, open_cluster, start_nodes

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
SEED = r"kubectl exec (\S+) [^;]*? sh /recipe/seed.sh"
STREAMING = "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming' AND application_name LIKE 'orders%'"


def await_message(group: Group, pattern: str) -> re.Match[str]:
    try:
        return wait_for(pattern, lambda: re.search(pattern, json.dumps(group.conditions())), PATIENCE, 1)
    except AssertionError as error:
        raise AssertionError(f"{error}\n{group.conditions()}") from None


def query(group: Group, statement: str, pod: Object | None = None) -> list[str]:
    with contextlib.closing(group.client((pod or group.members()[0])["status"]["podIP"], 60)) as connection:
        return [row[0] for row in connection.line.run(statement) or []]


def signal_backend(group: Group, condition: str, signal: str, pod: Object | None = None) -> None:
    (pid,) = query(group, f"SELECT pid FROM pg_stat_activity WHERE {condition}", pod)
    query(group, f"COPY (SELECT WHERE false) TO PROGRAM 'kill -{signal} {pid}'", pod)


def lock_holder(group: Group) -> str | None:
    lock = group.cluster.get(f"/api/v1/namespaces/{group.namespace}/configmaps/postgresql-leader")
    return lock["metadata"]["annotations"].get("leader")


def write_some(group: Group) -> set[int]:
    count = len(group.writer.acknowledged)
    with clients_of(group):
        wait_for("some writes", lambda: len(group.writer.acknowledged) > count + 5, PATIENCE)
    return group.writer.read()


def use_scope_staging(objects: list[Object]) -> None:
    """The steps of the recipe's page."""
    objects[-1]["spec"]["template"]["metadata"]["labels"]["cluster-name"] = "staging"
    role = next(one for one in objects if one["kind"] == "Role")
    role["rules"][1]["resourceNames"] += [f"staging-{key}" for key in ("config", "leader", "failover", "sync")]


class Postgresql(unittest.TestCase):
    """The group has another name than its scope. Each test leaves it running for the next one."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = open_cluster(cls.enterClassContext(contextlib.ExitStack()), BUILD, systems=["postgresql"])
        cls.group = Group(cls.cluster, "postgresql", "orders")
        start_nodes([cls.group])
        cls.group.create_namespace()

    def test_a_renamed_group_keeps_its_scope_in_an_update(self) -> None:
        """This test runs first, because it starts from the released recipe."""
        group = self.group
        group.recipes = manifests.RELEASED
        group.apply()
        before = frozenset(group.uids())
        with clients_of(group) as writers:
            group.recipes = manifests.EXAMPLES
            group.submit()
            group.await_rest(without=before)
            step = re.search(r"`(patronictl .*)`", (ROOT / "CHANGELOG.md").read_text())[1]
            self.cluster.shell(f"kubectl exec orders-0-0 -n {group.namespace} -c postgresql -- {step}")
        self.assertEqual([writer.lost() for writer in writers], [[], []])
        self.assertEqual(query(group, "SHOW cluster_name"), ["postgresql"])
        self.assertEqual({pod["metadata"]["labels"]["cluster-name"] for pod in group.pods()}, {"postgresql"})
        self.assertEqual(self.cluster.violations, [])
        print(f"0 of {sum(len(writer.acknowledged) for writer in writers)} writes lost in the update", flush=True)

    def test_an_unknown_user_id_is_named(self) -> None:
        group = Group(self.cluster, "postgresql", namespace="unknown-user")
        group.change = lambda objects: objects[-1]["spec"]["template"]["spec"]["securityContext"].update(runAsUser=4321)
        group.create_namespace()
        self.addCleanup(group.delete)
        group.submit()
        await_message(group, "user ID 4321.*Set runAsUser")
        group.change = lambda objects: None
        group.apply()

    def test_an_interrupted_creation_starts_again(self) -> None:
        def stall(objects: list[Object]) -> None:
            files = next(one for one in objects if one["kind"] == "ConfigMap")["data"]
            files["client-role.sql"] = "\\! touch /data/stalled\nSELECT pg_sleep(3600);"

        group = Group(self.cluster, "postgresql", namespace="interrupted")
        group.change = stall
        group.create_namespace()
        self.addCleanup(group.delete)
        self.cluster.shell(f"examples/create-secret.sh {group.namespace} postgresql-app password")
        group.submit()
        creator = await_message(group, r"waiting for (\S+) to create the database")[1]
        _, folder = self.cluster.volume(group.namespace, f"data-{creator}")
        wait_for("initdb is done, but the roles are missing", (folder / "stalled").exists, PATIENCE)
        (folder / "stalled").unlink()
        # A member that is killed earlier in initdb has no pg_control.
        node = self.cluster.get(f"/api/v1/namespaces/{group.namespace}/pods/{creator}")["spec"]["nodeName"]
        self.cluster.tell_nodes("nodes", node, "kill")
        (folder / "pgdata/global/pg_control").unlink()
        self.cluster.tell_nodes("nodes", node, "restore")
        wait_for("the second attempt has got as far", (folder / "stalled").exists, PATIENCE)
        group.change = lambda objects: None
        group.submit()
        self.cluster.kubectl("delete", "pod", creator, "-n", group.namespace)
        group.await_rest()
        self.assertEqual(query(group, "SELECT datname FROM pg_database WHERE datname = 'app'"), ["app"])
        self.assertEqual(len(list(folder.glob("pgdata.*"))), 2)

    def test_clone_that_never_started_and_a_stale_lock_do_no_harm(self) -> None:
        group = self.group
        group.apply()
        primary, standby, _ = group.members()
        name, node = standby["metadata"]["name"], standby["spec"]["nodeName"]
        source = f"host={primary['status']['podIP']} user=standby password={group.password}"
        # Process 1 exists in every container.
        script = f'pg_basebackup -d "{source}" -c fast -D /data/clone && echo 1 > /tmp/.s.PGSQL.5432.lock'
        query(group, f"COPY (SELECT WHERE false) TO PROGRAM '{script}'", standby)
        self.cluster.tell_nodes("nodes", node, "kill")
        _, folder = self.cluster.volume(group.namespace, f"data-{name}")
        (folder / "pgdata").rename(folder / "former")
        (folder / "clone").rename(folder / "pgdata")
        self.cluster.tell_nodes("nodes", node, "restore")
        streaming = "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming'"
        wait_for("the standby streams again", lambda: len(query(group, streaming)) == 2, PATIENCE, 1)
        group.await_rest()

    def test_clone_that_was_interrupted_starts_again(self) -> None:
        group = self.group
        group.apply()
        _, standby, _ = group.members()
        name, node = standby["metadata"]["name"], standby["spec"]["nodeName"]
        _, folder = self.cluster.volume(group.namespace, f"data-{name}")
        control, before = folder / "pgdata/global/pg_control", len(list(folder.glob("pgdata.*")))
        leftover = folder / "pgdata/leftover"
        # Only what pg_basebackup has left in this group is deleted. The second clone lacks just its last fsync.
        for has_control, written, kept in (
            (False, ["pgdata/backup_label"], 0),
            (True, ["pgdata/backup_label", "pgdata/backup_manifest.tmp"], 0),
            (False, [], 1),
            (False, ["pgdata/backup_label", "group"], 2),
        ):
            self.cluster.tell_nodes("nodes", node, "kill")
            if not has_control:
                control.unlink()
            for file in (leftover, *(folder / file for file in written)):
                file.write_text("other")
            self.cluster.tell_nodes("nodes", node, "restore")
            wait_for("the standby has cloned the primary", lambda: not leftover.exists() and control.exists(), PATIENCE)
            wait_for("the standby streams again", lambda: len(query(group, STREAMING)) == 2, PATIENCE, 1)
            group.await_rest()
            self.assertEqual(len(list(folder.glob("pgdata.*"))), before + kept)

    def test_former_primary_that_cannot_be_rewound_clones_the_new_one(self) -> None:
        """The volume lacks WAL that pg_rewind needs, as it does after an interrupted attempt."""
        group = self.group
        group.apply()
        written, former = write_some(group), group.members()[0]
        name, node = former["metadata"]["name"], former["spec"]["nodeName"]
        _, folder = self.cluster.volume(group.namespace, f"data-{name}")
        with network.cut_off([former]):
            for statement in ("SELECT pg_switch_wal()", "CHECKPOINT") * 2:
                query(group, statement, former)
            (needed,) = query(group, "SELECT redo_wal_file FROM pg_control_checkpoint()", former)
            self.cluster.tell_nodes("nodes", node, "kill")
            wait_for("a failover", lambda: group.members()[0]["metadata"]["name"] != name, PATIENCE, 1)
        for segment in folder.glob("pgdata/pg_wal/" + "[0-9A-F]" * 24):
            if segment.name < needed:
                segment.unlink()
        self.cluster.tell_nodes("nodes", node, "restore")
        wait_for("both standbys stream", lambda: len(query(group, STREAMING)) == 2, PATIENCE, 1)
        group.await_rest()
        self.assertLessEqual(written, group.writer.read())

    def test_copy_with_a_subscription_waits(self) -> None:
        group, copy = self.group, Group(self.cluster, "postgresql", "orders", "subscriber", replicas=1)
        group.apply()
        numbers = write_some(group)
        query(group, "CREATE SUBSCRIPTION feed CONNECTION 'host=/nowhere' PUBLICATION feed WITH (connect = false)")
        query(group, "ALTER SUBSCRIPTION feed ENABLE")
        wait_for("the subscription starts", lambda: query(group, "SELECT 1 FROM pg_replication_origin_status"))
        query(group, "CHECKPOINT")
        folder = volumes.snapshot(group, group.members()[0])
        query(group, "ALTER SUBSCRIPTION feed DISABLE")
        query(group, "ALTER SUBSCRIPTION feed SET (slot_name = NONE)")
        query(group, "DROP SUBSCRIPTION feed")
        query(group, "CHECKPOINT")
        # The original appears to have the same name and namespace in another cluster.
        self.assertRegex((folder / "group").read_text(), rf"^{group.namespace}/orders \(cluster \w{{8}}\)$")
        (folder / "group").write_text("subscriber/orders (cluster 00000000)")
        copy.create_namespace()
        self.cluster.apply(copy.namespace, volumes.restored(copy, 0, folder))
        copy.submit()
        command = await_message(copy, "subscriptions of subscriber/orders.*?(kubectl exec .*? /data/group)")
        self.cluster.shell(command[1])
        wait_for("the copy starts", copy.leader, PATIENCE)
        self.assertLessEqual(numbers, copy.writer.read())
        copy.delete()

    def test_frozen_primary_that_wakes_up_during_its_failover_loses_no_write(self) -> None:
        group, recovery = self.group, "backend_type = 'startup'"
        group.apply()
        primary, *others = group.members()
        standbys = {pod["metadata"]["name"]: pod for pod in others}
        with clients_of(group) as writers:
            # Without its recovery process, a standby keeps confirming the commits of its former primary.
            for pod in others:
                signal_backend(group, recovery, "STOP", pod)
            self.cluster.tell_nodes("nodes", primary["spec"]["nodeName"], "freeze")
            winner = wait_for("an election", lambda: standbys.pop(lock_holder(group), None), PATIENCE, 0.2)
            (late,) = standbys.values()
            signal_backend(group, recovery, "CONT", winner)
            await_message(group, f"a promotion was refused, because the standby at {late['status']['podIP']}")
            self.cluster.tell_nodes("nodes", primary["spec"]["nodeName"], "restore")
            wait_for("the demotion", lambda: not query(group, "TABLE pg_stat_wal_receiver", late), PATIENCE, 0.2)
            signal_backend(group, recovery, "CONT", late)
            group.writer.longest_pause()
            group.await_rest()
        self.assertEqual([writer.lost() for writer in writers], [[], []])

    def test_named_standby_that_stalls_in_a_switchover_is_not_promoted(self) -> None:
        group = self.group
        group.apply()
        candidate = group.members()[1]["metadata"]["name"]
        command = f"kubectl stowage switchover orders -n {group.namespace} --to {candidate}"
        with clients_of(group) as writers, concurrent.futures.ThreadPoolExecutor() as threads:
            # Patroni waits for a checkpoint after it has accepted the switchover, and before it stops the primary.
            signal_backend(group, "backend_type = 'checkpointer'", "STOP")
            switchover = threads.submit(self.cluster.shell, command)
            waiting = "SELECT 1 FROM pg_stat_activity WHERE query = 'CHECKPOINT' AND state = 'active'"
            wait_for("the checkpoint", lambda: query(group, waiting), PATIENCE)
            signal_backend(group, f"application_name = '{candidate}'", "STOP")
            count = len(group.writer.acknowledged)
            wait_for("writes that the candidate lacks", lambda: len(group.writer.acknowledged) > count + 5, PATIENCE)
            signal_backend(group, "backend_type = 'checkpointer'", "CONT")
            # The candidate may catch up and win a later election, so the command can succeed or fail.
            concurrent.futures.wait([switchover])
            group.await_rest()
        self.assertEqual([writer.lost() for writer in writers], [[], []])

    def test_primary_that_fails_while_a_standby_leaves_is_replaced(self) -> None:
        group = self.group
        group.apply()
        group.scale(4)
        node = group.members()[0]["spec"]["nodeName"]
        with clients_of(group) as writers:
            group.replicas = 3
            group.kubectl("scale", "--replicas=3")
            wait_for("the eviction", lambda: "deletionTimestamp" in group.pods()[-1]["metadata"], PATIENCE, 0.01)
            self.cluster.tell_nodes("nodes", node, "kill")
            wait_for("the standby is gone", lambda: len(group.pods()) == 3, PATIENCE)
            count = len(group.writer.acknowledged)
            wait_for("writes without the former primary", lambda: len(group.writer.acknowledged) > count, PATIENCE)
            self.cluster.tell_nodes("nodes", node, "restore")
            group.await_rest()
        self.assertEqual([writer.lost() for writer in writers], [[], []])
        self.cluster.kubectl("delete", "pvc", "-n", group.namespace, "data-orders-0-3")

    def test_restored_pods_and_config_maps_leave_the_original_alone(self) -> None:
        group, copy = self.group, Group(self.cluster, "postgresql", "orders", "drill")
        group.apply()
        query(group, "CREATE FOREIGN DATA WRAPPER remote; CREATE SERVER billing FOREIGN DATA WRAPPER remote")
        # The standbys' snapshots have commits that the primary's snapshot lacks.
        primary, *standbys = group.members()
        snapshots = {primary["metadata"]["name"]: volumes.snapshot(group, primary)}
        numbers = write_some(group)
        snapshots |= {pod["metadata"]["name"]: volumes.snapshot(group, pod) for pod in standbys}
        query(group, "DROP FOREIGN DATA WRAPPER remote CASCADE")
        folders = [snapshots[name] for name in sorted(snapshots)]
        kinds = "configmaps,serviceaccounts,roles,rolebindings,pods"
        items = json.loads(self.cluster.kubectl("get", kinds, "-n", group.namespace, "-o", "json"))["items"]
        items = [item for item in items if item["metadata"]["name"] not in ("default", "kube-root-ca.crt")]
        for item in items:
            item.pop("status", None)
            item.get("spec", {}).pop("nodeName", None)
            item["metadata"] = {key: item["metadata"].get(key, {}) for key in ("name", "labels", "annotations")}
        copy.password = "a new 'password'"
        copy.create_namespace()
        self.cluster.shell(f"examples/create-secret.sh {copy.namespace} postgresql-app password")
        claims = [one for ordinal, folder in enumerate(folders) for one in volumes.restored(copy, ordinal, folder)]
        self.cluster.apply(copy.namespace, claims + items)
        copy.submit()
        self.cluster.shell(await_message(copy, "original's foreign servers.*?(kubectl exec .*? /tmp/connections)")[1])
        copy.apply()
        self.assertLess(numbers, write_some(copy))
        address, password = copy.members()[0]["status"]["podIP"], copy.secret("postgresql-app")["password"]
        with pg8000.native.Connection("app", host=address, password=password, ssl_context=False) as client:
            self.assertEqual(client.run("SELECT current_database()"), [["app"]])
        for pair in network.contacts():
            pods = [self.cluster.by_address[address] for address in pair if address in self.cluster.by_address]
            self.assertLessEqual(len({pod["metadata"]["namespace"] for pod in pods}), 1, pair)
        self.assertEqual(group.writer.read(), numbers)
        copy.delete()

    def test_second_group_needs_its_own_scope_and_mixed_volumes_need_a_seed(self) -> None:
        group, second = self.group, Group(self.cluster, "postgresql", "staging", replicas=1)
        group.apply()
        numbers = write_some(group)
        second.submit()
        await_message(second, "the Patroni scope postgresql belongs to the group orders")
        self.assertNotIn("staging-0-0", query(group, "SELECT application_name FROM pg_stat_replication"))
        second.change = use_scope_staging
        second.submit()
        second.await_rest()
        self.assertEqual(query(second, "SELECT to_regclass('numbers')"), [None])

        ours, theirs = (volumes.snapshot(one, one.members()[0]) for one in (group, second))
        second.delete()
        group.delete()
        self.cluster.apply(group.namespace, volumes.restored(group, 0, ours) + volumes.restored(group, 2, theirs))
        group.submit()
        await_message(group, f"different databases.*{SEED}")
        command = f"kubectl exec orders-0-0 -n {group.namespace} -c postgresql -- sh /recipe/seed.sh"
        self.cluster.shell(command)
        group.await_rest()
        self.assertLess(numbers, write_some(group))
        _, folder = self.cluster.volume(group.namespace, "data-orders-0-2")
        self.assertEqual(len(list(folder.glob("pgdata.*/PG_VERSION"))), 1)
        with self.assertRaisesRegex(AssertionError, "orders-0-0 is the primary"):
            self.cluster.shell(command)

    def test_the_last_standby_is_promoted_only_on_request(self) -> None:
        group = self.group
        group.apply()
        numbers = write_some(group)
        *lost, survivor = members = group.members()
        with contextlib.closing(group.client(survivor["status"]["podIP"], 60)) as connection:
            wait_for("the standby has all writes", lambda: numbers <= connection.read(replica=True), PATIENCE)
        for verb in ("freeze", "kill"):
            for pod in members:
                self.cluster.tell_nodes("nodes", pod["spec"]["nodeName"], verb)
        for pod in lost:
            _, folder = self.cluster.volume(group.namespace, f"data-{pod['metadata']['name']}")
            (folder / "pgdata").rename(folder / "lost")
        for pod in members:
            self.cluster.tell_nodes("nodes", pod["spec"]["nodeName"], "restore")
        command = await_message(group, SEED)
        self.assertEqual(command[1], survivor["metadata"]["name"])
        self.cluster.shell(command[0])
        group.await_rest()
        self.assertLess(numbers, write_some(group))


if __name__ == "__main__":
    unittest.main(failfast=True)
