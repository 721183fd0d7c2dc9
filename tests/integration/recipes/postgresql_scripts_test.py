#!/usr/bin/env python3
"""Tests the start decisions and the hooks of examples/postgresql without a database."""

import dataclasses
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

SOURCES = pathlib.Path(__file__).resolve().parents[3] / "examples/postgresql/src"
sys.dont_write_bytecode = True
sys.path.insert(0, str(SOURCES / "startup"))
import scope
import volume
from decision import DAMAGED, Adopt, CloneAgain, Decision, Facts, Member, Reset, SetAside, Start, decide

NAMES = A, B, C = ["db-0-0", "db-0-1", "db-0-2"]
PENDING, EMPTY, DATA, OTHER = Member(), Member(True), Member(True, "7", 1), Member(True, "8", 1)
PRIMARY = dataclasses.replace(DATA, running=True, leads=True)
LEFT_OVER = {"database": "7", "last_primary": C, "last_standbys": [A, B], "quorum": 1}


def first_of(*members: Member, **facts: object) -> Decision:
    return decide(Facts(A, "shop", "postgresql", dict(zip(NAMES, members)), NAMES, **{"waited": True, **facts}))


class Decisions(unittest.TestCase):
    def test_a_new_group_starts_empty(self) -> None:
        self.assertEqual(first_of(EMPTY, EMPTY, EMPTY, older_claims=NAMES, waited=False), Reset([A]))
        self.assertEqual(first_of(EMPTY, EMPTY, PENDING), Reset([A]))

    def test_one_member_creates_the_database_and_repeats_an_interrupted_attempt(self) -> None:
        mine = {"owned": True, "candidates": [A]}
        self.assertEqual(first_of(EMPTY, EMPTY, PENDING, **mine), Start())
        self.assertEqual(first_of(EMPTY, EMPTY, EMPTY, **mine, initializing=True), Reset([A]))
        for half in (DATA, Member(True, DAMAGED)):
            self.assertEqual(first_of(half, EMPTY, EMPTY, **mine, initializing=True), SetAside())
        self.assertIn(f"{B} to create", first_of(EMPTY, PENDING, EMPTY, owned=True, candidates=[B]).reason)
        self.assertEqual(first_of(EMPTY, EMPTY, EMPTY, owned=True, candidates=["db-0-3"]), Reset([A]))

    def test_only_an_unfinished_database_is_set_aside(self) -> None:
        self.assertEqual(first_of(DATA, EMPTY, EMPTY, owned=True, candidates=[A], database="7"), Start())
        self.assertEqual(first_of(DATA, DATA, DATA, owned=True, initializing=True), Reset(NAMES))
        self.assertIn(C, first_of(EMPTY, EMPTY, DATA, owned=True, candidates=[A]).reason)

    def test_incomplete_data_is_replaced_only_if_there_is_a_primary(self) -> None:
        half = Member(True, DAMAGED)
        self.assertEqual(first_of(half, DATA, PRIMARY, **LEFT_OVER, owned=True), CloneAgain())
        self.assertIn("no primary", first_of(half, DATA, DATA, **LEFT_OVER, owned=True).reason)

    def test_an_empty_member_waits_for_data_although_patroni_has_forgotten_the_database(self) -> None:
        for facts in ({}, {"owned": True, "initializing": True}):
            self.assertIn("may have data", first_of(EMPTY, PENDING, PENDING, last_primary=B, **facts).reason)
        starting = dataclasses.replace(DATA, running=True)
        self.assertIn("no primary", first_of(EMPTY, starting, DATA, owned=True).reason)

    def test_no_empty_database_starts_where_there_may_be_data(self) -> None:
        self.assertIn(C, first_of(EMPTY, EMPTY, PENDING, older_claims=[C]).reason)
        self.assertIn(C, first_of(EMPTY, EMPTY, DATA).reason)
        self.assertIn("incomplete", first_of(EMPTY, EMPTY, Member(True, DAMAGED)).reason)
        self.assertIn("the Job restore", first_of(EMPTY, EMPTY, EMPTY, restore_job="restore").reason)
        self.assertIn("delete configmap", first_of(EMPTY, EMPTY, EMPTY, **LEFT_OVER).reason)

    def test_a_missing_standby_that_blocks_the_election_is_named(self) -> None:
        facts = {"owned": True, "database": "7", "last_primary": A}
        self.assertRegex(
            first_of(EMPTY, DATA, DATA, last_standbys=[B, C, "db-0-3"], **facts).reason, "db-0-3.*seed.sh$"
        )
        self.assertNotIn("seed.sh", first_of(EMPTY, DATA, DATA, last_standbys=[B, C], **facts).reason)

    def test_the_only_data_replaces_what_patroni_remembers(self) -> None:
        self.assertEqual(first_of(DATA, EMPTY, EMPTY, **LEFT_OVER), Reset([A]))
        self.assertEqual(first_of(OTHER, EMPTY, EMPTY, **LEFT_OVER, owned=True), Reset([A]))

    def test_an_abandoned_timeline_is_no_candidate(self) -> None:
        newer = dataclasses.replace(DATA, timeline=2)
        self.assertEqual(first_of(newer, DATA, newer), Reset([A, C]))
        self.assertIn(B, first_of(DATA, newer, newer, owned=True, database="7", candidates=[B, C]).reason)

    def test_a_member_may_be_missing_only_if_the_others_have_all_commits(self) -> None:
        self.assertEqual(first_of(DATA, DATA, PENDING, **LEFT_OVER), Reset([A, B]))
        self.assertIn("seed.sh", first_of(DATA, EMPTY, PENDING, **LEFT_OVER).reason)
        self.assertIn("seed.sh", first_of(DATA, DATA, PENDING).reason)

    def test_different_databases_need_a_decision(self) -> None:
        self.assertIn(f"kubectl exec {B} -n shop", first_of(EMPTY, DATA, OTHER).reason)
        self.assertIn("different database", first_of(OTHER, DATA, PRIMARY, **LEFT_OVER, owned=True).reason)

    def test_restarts_and_updates_reset_nothing(self) -> None:
        self.assertEqual(first_of(DATA, PENDING, PRIMARY, **LEFT_OVER), Adopt())
        self.assertEqual(first_of(DATA, EMPTY, EMPTY, **LEFT_OVER, owned=True), Start())
        self.assertEqual(first_of(EMPTY, DATA, PRIMARY, **LEFT_OVER, owned=True), Start())

    def test_an_ordered_startup_does_not_wait_for_later_members(self) -> None:
        self.assertEqual(first_of(DATA, ordered_startup=True, older_claims=NAMES), Reset([A]))
        self.assertEqual(first_of(EMPTY, ordered_startup=True, older_claims=NAMES), Reset([A]))
        self.assertIn("Parallel", first_of(EMPTY, ordered_startup=True, older_claims=[B]).reason)
        self.assertIn("seed.sh", first_of(DATA, ordered_startup=True, older_claims=NAMES, **LEFT_OVER).reason)


def pod(name: str, scope_name: str = "postgresql") -> scope.Object:
    group, shard, _ = name.split("-")
    labels = {"cluster-name": scope_name, "stowage.dev/group": group, "stowage.dev/shard": shard}
    annotations = {"status": json.dumps({"api_url": "http://10.0.0.2:8008/patroni"})}
    metadata = {"name": name, "uid": name, "labels": labels, "annotations": annotations}
    return {"metadata": metadata, "status": {}}


def refusal(*pods: scope.Object, last_primary: str = "", groups: tuple[str, ...] = ()) -> str:
    objects = {
        "pods?labelSelector=cluster-name": {"items": pods},
        "configmaps/postgresql-sync": {"metadata": {"annotations": {"leader": last_primary}}},
        **{f"statefulgroups/{name}": {"spec": {}} for name in groups},
    }
    with (
        mock.patch.dict(os.environ, PATRONI_NAME=pods[0]["metadata"]["name"], STOWAGE_GROUP="db"),
        mock.patch("scope.request", lambda _, path, **__: objects.get(path, {})),
    ):
        return scope.Scope({"scope": "postgresql", "kubernetes": {"labels": {}}}).refusal()


class Identity(unittest.TestCase):
    def test_a_scope_belongs_to_one_shard_until_its_group_is_deleted(self) -> None:
        self.assertIn("one shard", refusal(pod("db-1-0")))
        self.assertIn("the pod first-0-0", refusal(pod(A), pod("first-0-0")))
        self.assertIn("the group first", refusal(pod(A), last_primary="first-0-1", groups=("first",)))
        self.assertEqual(refusal(pod(A), last_primary="first-0-1"), "")
        self.assertEqual(refusal(pod(A), pod("first-0-0", "other")), "")

    def test_a_member_does_not_start_in_another_scope_than_its_peers(self) -> None:
        self.assertIn("two primaries", refusal(pod(A), pod(B, "former")))

    def test_the_annotation_of_a_restored_pod_does_not_count(self) -> None:
        self.assertTrue(scope.runs_patroni(pod(A)))
        restored = pod(A)
        restored["metadata"]["annotations"][scope.REPORT] = '{"uid": "original"}'
        self.assertFalse(scope.runs_patroni(restored))

    def test_a_reset_keeps_the_settings_but_ends_a_pause(self) -> None:
        paused = {"ttl": 40, "pause": True}
        for in_config_map, on_volume in ((paused, {"ttl": 20}), ({}, paused)):
            stale = mock.Mock(config={"metadata": {"annotations": {"config": json.dumps(in_config_map)}}})
            scope.Scope.begin_reset(stale, "7", on_volume, [A], [])
            self.assertEqual(stale.write_record.call_args.args[0]["config"], '{"ttl": 40}')

    def test_a_copy_that_archives_wal_waits(self) -> None:
        data = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (data / "postgresql.base.conf").write_text("#archive_mode = on\narchive_mode = off\n")
        self.assertEqual(volume.outside_connections(data), [])
        (data / "postgresql.conf").write_text("archive_mode = 'True'\n")
        decision = first_of(DATA, EMPTY, EMPTY, original="live/db", shared=volume.outside_connections(data))
        self.assertRegex(decision.reason, "the WAL archive of live/db.* rm /data/group$")

    def test_a_volume_forgets_its_primary(self) -> None:
        data = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        settings = data / "postgresql.auto.conf"
        settings.write_text("port = 1\n PRIMARY_CONNINFO='host=original'\n")
        volume.prepare(data)
        self.assertEqual(settings.read_text(), "port = 1\n#PRIMARY_CONNINFO='host=original'\n")


PROGRAMS = """
curl() { echo "$STATUS"; }
stat() { echo "${SPACE:-99999 4096 0 0}"; }
psql() { echo "$PSQL"; }
pg_isready() { return "${LINK:-0}"; }
sed() { echo "${SETTING:-10.0.0.9}"; }
sleep() { :; }
id() { [ "$1" = -u ] && echo 4321 || [ -z "$UNKNOWN_USER" ]; }
"""
FULL, NO_INODES = "0 4096 9 9", "99999 4096 9 0"
LEADING, DETACHED = {"role": "primary"}, {"role": "replica"}
STREAMING = {"role": "replica", "replication_state": "streaming"}


def hook(name: str, status: scope.Object, **variables: str) -> str:
    """Returns the exit code and the output."""
    script = PROGRAMS + (SOURCES / f"hooks/{name}.sh").read_text()
    variables |= {"STATUS": json.dumps({"state": "running", **status}), "PATRONI_NAME": A, "PATH": os.environ["PATH"]}
    done = subprocess.run(["sh", "-ec", script], env=variables, capture_output=True, text=True, check=False, timeout=60)
    return f"{done.returncode} {done.stdout}{done.stderr}".strip()


class Hooks(unittest.TestCase):
    def test_role(self) -> None:
        self.assertEqual(hook("role", LEADING | {"timeline": 12}, SPACE=FULL), "0 primary 12")
        self.assertEqual(hook("role", DETACHED | {"timeline": None}), "0 replica")
        self.assertRegex(hook("role", DETACHED | {"state": "stopped"}, SPACE=FULL), "^1 .*volume is full")
        self.assertRegex(hook("role", {"state": "stopped"}, UNKNOWN_USER="yes"), "^1 .*4321.*runAsUser")

    def test_the_primary_reports_outages_without_failing(self) -> None:
        self.assertEqual(hook("post-restart", LEADING), "0")
        self.assertRegex(hook("post-restart", LEADING, PSQL="no standby"), "^0 outage: commits wait")
        for space in (FULL, NO_INODES):
            self.assertRegex(hook("post-restart", LEADING, SPACE=space), "^0 outage: .*volume is full")

    def test_a_paused_patroni_is_reported_and_not_disrupted(self) -> None:
        paused = LEADING | {"pause": True}
        self.assertRegex(hook("post-restart", paused), "^0 problem: .* resume$")
        self.assertRegex(hook("role", paused | {"state": "stopped"}), "^1 .* resume$")
        for name in ("pre-disruption", "switchover"):
            self.assertRegex(hook(name, paused), "^1 Patroni is paused")

    @unittest.skipUnless(shutil.which("jq"), "the hook needs jq. Run: make deps")
    def test_a_switchover_waits_until_patroni_has_dropped_a_lost_member(self) -> None:
        status = LEADING | {
            "replication": [{"application_name": name, "sync_state": "quorum"} for name in (B, C)],
            "members": [{"name": name, "role": "quorum_standby"} for name in (C, B)],
        }
        self.assertRegex(hook("switchover", status, SETTING=f'"{B}","{C}"'), "^0 ")
        self.assertRegex(hook("switchover", status, SETTING=f'"{B}","{C}","lost"'), "^1 .*synchronous standbys")
        silent = hook("switchover", status, SETTING=f'"{B}","{C}"', PSQL=f"{C}|77|0/3000148")
        self.assertRegex(silent, f"^1 the standby {C} does not answer")
        status["members"].pop()
        self.assertRegex(hook("switchover", status, SETTING=f'"{B}","{C}"'), "^1 .*synchronous standbys")

    def test_a_standby_names_the_cause(self) -> None:
        self.assertEqual(hook("post-restart", STREAMING), "0")
        self.assertRegex(hook("post-restart", STREAMING, SPACE=FULL), "^0 problem: .*full")
        self.assertRegex(hook("post-restart", STREAMING, LINK="2"), "^1 .*cannot reach the primary")
        self.assertRegex(hook("post-restart", DETACHED, SPACE=FULL), "^1 .*volume is full")
        self.assertRegex(hook("post-restart", DETACHED, PSQL="password authentication failed"), "^1 .*password")
        self.assertRegex(hook("post-restart", DETACHED | {"cluster_unlocked": True}), "^1 there is no primary")
        self.assertRegex(hook("post-restart", DETACHED | {"patroni": {"scope": "own"}}), f"reinit --force own {A}$")


class StrayClients(unittest.TestCase):
    def closing_times(self, event: str, role: str, label_until: int = 0) -> list[int]:
        """Returns the seconds at which disconnect.sh closes connections."""
        programs = f"""
now=0
sleep() {{ now=$((now + $1)); }}
grep() {{ [ $now -lt {label_until} ]; }}
psql() {{ echo $now; }}
"""
        words = ["sh", "-c", programs + (SOURCES / "disconnect.sh").read_text(), "-", event, role, "postgresql"]
        return [int(line) for line in subprocess.check_output(words, text=True, timeout=60).split()]

    def test_a_former_primary_closes_connections_until_the_service_has_left_it(self) -> None:
        self.assertEqual(self.closing_times("on_role_change", "replica"), [2, 4, 8, 16])
        for event in ("on_role_change", "on_start"):
            self.assertEqual(self.closing_times(event, "replica", label_until=4), [2, 4, 6, 8, 12, 20])

    def test_other_members_close_none(self) -> None:
        self.assertEqual(self.closing_times("on_start", "replica"), [])
        self.assertEqual(self.closing_times("on_role_change", "primary", label_until=4), [])


if __name__ == "__main__":
    unittest.main(argv=["postgresql_scripts_test"], verbosity=2)
