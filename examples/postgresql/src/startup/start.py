"""Starts Patroni as soon as that is safe. With the argument "seed", makes this member's data that of the group."""

import http.client
import os
import pathlib
import shutil
import subprocess
import sys
import time
from collections.abc import Callable

import connections
import volume
import yaml
from decision import Adopt, CloneAgain, Reset, SetAside, Wait, decide
from scope import Object, Scope, cluster_id, member, parsed

SETTINGS = "/recipe/patroni.yaml"
WAITING = pathlib.Path("/tmp/waiting")  # The role hook shows this file in the group's conditions.
SECONDS_FOR_OTHER_MEMBERS = 30
# No standby can connect before the passwords are set, so these commits must not wait for one.
SET_PASSWORDS = r"""
SET synchronous_commit = local;
SET default_transaction_read_only = off;
SET log_statement = none;
SET log_min_duration_statement = -1;
SET log_min_error_statement = panic;
\set superuser_password `printenv PATRONI_SUPERUSER_PASSWORD`
\set replication_password `printenv PATRONI_REPLICATION_PASSWORD`
SELECT format('CREATE ROLE %I', :'replication') WHERE to_regrole(quote_ident(:'replication')) IS NULL \gexec
ALTER ROLE CURRENT_USER PASSWORD :'superuser_password';
ALTER ROLE :"replication" LOGIN REPLICATION PASSWORD :'replication_password';
\i /recipe/client-role.sql
"""


class Startup:
    """The methods that return a string return what the member waits for, or "" when they are done."""

    def __init__(self, settings: Object) -> None:
        self.settings = settings
        self.data = pathlib.Path(settings["postgresql"]["data_dir"])
        self.began = time.monotonic()
        self.is_candidate = False
        self.may_be_copy = False

    def prepare(self) -> str:
        scope = Scope(self.settings)
        refusal = scope.refusal()
        scope.report(volume.database(self.data), volume.timeline(self.data), bool(refusal))
        if refusal:
            return refusal
        if scope.owned and (resetting := scope.record.get("resetBy")):
            if resetting != scope.me:
                return f"waiting for {resetting} to reset Patroni's ConfigMaps"
            scope.finish_reset()
        if scope.owned and scope.me in scope.record.get("setAside", []):
            volume.set_aside(self.data, "another member has seeded the group")
            scope.write_record(setAside=[name for name in scope.record["setAside"] if name != scope.me])
            return self.prepare()
        facts = scope.facts(waited=time.monotonic() - self.began >= SECONDS_FOR_OTHER_MEMBERS)
        group = f"{facts.namespace}/{scope.group} (cluster {cluster_id()})"
        if (original := volume.recorded_group(self.data)) not in ("", group):
            facts.original, facts.shared = original, volume.outside_connections(self.data)
        match decide(facts):
            case Wait(reason):
                return reason
            case Adopt():
                scope.write_record()
            case Reset(candidates):
                self.reset(scope, candidates, set_aside=[])
            case SetAside():
                volume.set_aside(self.data, "the creation of the database was interrupted")
            case CloneAgain():
                volume.clear_incomplete(self.data, group)
            case _:
                scope.forget_copied_addresses()
                volume.prepare(self.data)
                volume.record_group(self.data, group)
                self.may_be_copy = original != group and bool(facts.database)
                self.is_candidate = scope.me in facts.candidates
                if (self.data / "backup_label").exists():
                    # The container has stopped between a clone and its first start. Some WAL may be missing.
                    volume.recover_as_standby(self.data, seconds=300)
                elif self.is_candidate and len(facts.candidates) > 1:
                    volume.recover_as_standby(self.data, seconds=86400)
                return ""
        return self.prepare()

    def reset(self, scope: Scope, candidates: list[str], set_aside: list[str]) -> None:
        settings = volume.saved_settings(self.data) or self.settings["bootstrap"]["dcs"]
        scope.begin_reset(volume.database(self.data), settings, candidates, set_aside)

    def finish_restore(self) -> str:
        """The first primary takes its passwords from the Secret, which may differ from the one of the backup."""
        scope = Scope(self.settings)
        if not scope.record.get("candidates"):
            return ""
        if not member(scope.pods[scope.me]).leads:
            return "waiting for Patroni to elect the first primary"
        users = self.settings["postgresql"]["authentication"]
        if parsed(scope.pods[scope.me], "status")["role"] != "standby_leader":
            psql = ["psql", "-Xq", "-U", users["superuser"]["username"], "-d", "postgres", "-v", "ON_ERROR_STOP=1"]
            psql += ["-v", f"replication={users['replication']['username']}"]
            subprocess.run(psql, input=SET_PASSWORDS, text=True, check=True)
        scope.write_record(candidates=None)
        if self.may_be_copy:
            connections.warn(users["superuser"]["username"], scope.facts(waited=True))
        return ""

    def seed(self) -> None:
        scope = Scope(self.settings)
        facts = scope.facts(waited=True)
        if refusal := scope.refusal():
            sys.exit(f"error: {refusal}")
        for name, one in facts.members.items():
            if one.leads:
                sys.exit(f"error: {name} is the primary. To restore a backup, create a new group")
        if facts.members[scope.me].running:
            os.execvp("patronictl", ["patronictl", "-c", SETTINGS, "failover", "--force", "--candidate", scope.me])
        if scope.me not in facts.with_data():
            sys.exit("error: this volume has no database")
        for name, one in facts.members.items():
            if one.running or (facts.owned and name in facts.candidates and one.database == facts.database):
                sys.exit(f"error: {name} is already starting with its data")
        self.reset(scope, [scope.me], set_aside=[name for name in facts.wanted if name != scope.me])
        print(f"{scope.me} will become the primary. The other members will set their data aside and clone it.")


def repeat(step: Callable[[], str], show: Callable[[str], object] = lambda _: None) -> None:
    shown, pause = "", 0.25
    while True:
        try:
            reason = step()
        except (OSError, http.client.HTTPException, subprocess.CalledProcessError) as error:
            reason = f"retrying after an error: {error}"
        if not reason:
            return
        if reason != shown:
            print(reason, flush=True)
            show(reason)
            shown, pause = reason, 0.25
        time.sleep(pause)
        pause = min(pause * 1.5, 3)


def writable_settings() -> pathlib.Path:
    """Patroni merges the files of this directory, so pre-stop.sh can add a setting."""
    directory = pathlib.Path("/tmp/patroni.d")
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir()
    (directory / "patroni.yaml").symlink_to(SETTINGS)
    return directory


def main() -> None:
    startup = Startup(yaml.safe_load(pathlib.Path(SETTINGS).read_text()))
    if sys.argv[1:] == ["seed"]:
        try:
            startup.seed()
        except OSError as error:
            sys.exit(f"error: {error}")
        return
    # The lock of a killed container names a process ID that may be in use again, so PostgreSQL would not start.
    for lock in pathlib.Path("/tmp").glob(".s.PGSQL.*.lock"):
        lock.unlink()
    # The checks rely on the labels of a StatefulGroup. Benchmarks also run these pods in a StatefulSet.
    if "STOWAGE_GROUP" in os.environ:
        repeat(startup.prepare, WAITING.write_text)
        WAITING.unlink(missing_ok=True)
    if startup.is_candidate and os.fork() == 0:
        repeat(startup.finish_restore)
    else:
        os.execvp("patroni", ["patroni", str(writable_settings())])


if __name__ == "__main__":
    main()
