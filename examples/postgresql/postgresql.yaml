# Generated from examples/postgresql/src/postgresql.yaml.in by scripts/recipes.py.
# PostgreSQL with Patroni: one primary and two standbys. See README.md.
apiVersion: v1
kind: ServiceAccount
metadata: {name: postgresql}
---
# Patroni keeps its leader lock in ConfigMaps, and the state of each member on its pod.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: postgresql}
rules:
- {apiGroups: [""], resources: [configmaps], verbs: [list, watch, create]}
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [postgresql-config, postgresql-leader, postgresql-failover, postgresql-sync, postgresql-failsafe]
  verbs: [get, patch, update, delete]
- {apiGroups: [""], resources: [pods], verbs: [get, list, watch, patch]}
# start.py checks whether the group that used the ConfigMaps before still exists.
- {apiGroups: [stowage.dev], resources: [statefulgroups], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: postgresql}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: postgresql}
subjects:
- {kind: ServiceAccount, name: postgresql}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: postgresql}
data:
  patroni.yaml: |
    # Never change the scope or the labels of a running group. The pod's label cluster-name overrides this scope.
    scope: postgresql
    kubernetes:
      labels: {application: patroni}
    # Patroni reads this section only at the first start. Later use patronictl edit-config.
    bootstrap:
      dcs:
        # A commit waits for one of the standbys, and only a standby with all commits is promoted.
        synchronous_mode: quorum
        synchronous_mode_strict: true
        # The primary keeps running without the API server, if it reaches all members.
        failsafe_mode: true
        # Otherwise a stalled client of logical replication can hold up a switchover indefinitely.
        primary_stop_timeout: 30
        ttl: 20
        loop_wait: 2
        retry_timeout: 9
        postgresql: {use_pg_rewind: true}
      initdb: [data-checksums, {encoding: UTF8}, {locale: C.UTF-8}]
      post_bootstrap: psql -Xq -f /recipe/client-role.sql
    postgresql:
      data_dir: /data/pgdata
      pgpass: /tmp/pgpass
      use_unix_socket: true
      pre_promote: sh /recipe/pre-promote.sh
      callbacks: {on_start: sh /recipe/disconnect.sh, on_role_change: sh /recipe/disconnect.sh}
      parameters:
        unix_socket_directories: /tmp
        # The WAL that the primary keeps for a standby that is down. Without a limit it fills the volume.
        max_slot_wal_keep_size: 4GB
      basebackup: {checkpoint: fast}
      # A pod that stops during pg_rewind leaves data that cannot be rewound again. Patroni deletes it only if it reaches the primary.
      remove_data_directory_on_rewind_failure: true
      authentication:
        superuser: {username: postgres}
        replication: {username: standby}
      pg_hba:
      - local all all trust
      - host all all all scram-sha-256
      - host replication standby all scram-sha-256
  start.py: |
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
  connections.py: |
    """Warns if a restored database has connections to other systems that its files did not reveal before the start."""

    import os
    import pathlib
    import subprocess

    from decision import Facts

    WARNING = pathlib.Path("/tmp/connections")  # The postRestart hook shows this file for an hour.
    CONNECTIONS = """
    SELECT 'subscriptions' FROM pg_catalog.pg_subscription WHERE subenabled
    UNION SELECT 'foreign servers' FROM pg_catalog.pg_foreign_server
    UNION SELECT 'WAL archive' WHERE pg_catalog.current_setting('archive_mode') OPERATOR(pg_catalog.<>) 'off'
    """


    def query(user: str, database: str, statement: str) -> list[str]:
        """An error only appears in the log, because one unreadable database must not hide the others."""
        psql = ["psql", "-XAtq0", "-U", user, "-c", statement]
        rows = subprocess.run(psql, env=os.environ | {"PGDATABASE": database}, stdout=subprocess.PIPE, check=False).stdout
        return os.fsdecode(rows).split("\0")[:-1]


    def warn(user: str, facts: Facts) -> None:
        databases = query(user, "postgres", "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn")
        if found := sorted({row for database in databases for row in query(user, database, CONNECTIONS)}):
            warning = (
                f"the restored data uses the original's {' and '.join(found)}. If the original still runs, "
                f"change or block this. To dismiss: {facts.command(facts.me, f'rm {WARNING}')}"
            )
            print(f"warning: {warning}", flush=True)
            WARNING.write_text(warning)
  decision.py: |
    """Decides whether a member may start Patroni. This module does no I/O.

    Patroni trusts its ConfigMaps and the annotations of all pods in its scope. After a restore, these may describe a
    deleted database or an original that is still running. So the members of a new group first report what is on their
    volumes. Then they reset the ConfigMaps, and Patroni elects a primary among the members that have data.
    """

    from dataclasses import dataclass, field

    DAMAGED = "damaged"
    SEED = "sh /recipe/seed.sh"


    @dataclass
    class Member:
        reported: bool = False
        database: str = ""  # PostgreSQL's system identifier, DAMAGED, or "" for an empty volume.
        timeline: int = 0
        running: bool = False  # Patroni has started in this pod.
        leads: bool = False


    @dataclass
    class Facts:
        me: str
        namespace: str
        scope: str
        members: dict[str, Member]  # The members that have a pod.
        wanted: list[str]
        older_claims: list[str] = field(default_factory=list)  # The members whose volumes may have come with data.
        ordered_startup: bool = False
        waited: bool = False  # The other members have had time to start.
        restore_job: str = ""
        original: str = ""  # The other group from which this member's volume was copied.
        shared: list[str] = field(default_factory=list)  # What the copy would use together with that group.
        # The remaining fields come from Patroni's ConfigMaps.
        owned: bool = False  # This group wrote them. They are neither copied nor left over.
        database: str = ""
        initializing: bool = False  # A member has taken Patroni's lock for initdb.
        candidates: list[str] = field(default_factory=list)  # One of them becomes the first primary.
        last_primary: str = ""
        last_standbys: list[str] = field(default_factory=list)
        quorum: int = 0

        def command(self, pod: str, words: str) -> str:
            return f"kubectl exec {pod} -n {self.namespace} -c postgresql -- {words}"

        def with_data(self) -> dict[str, Member]:
            return {name: one for name, one in self.members.items() if one.database not in ("", DAMAGED)}


    @dataclass
    class Start:
        """Start Patroni."""


    @dataclass
    class Adopt:
        """Record that the ConfigMaps belong to this group, and keep their contents."""


    @dataclass
    class Reset:
        """Reset the ConfigMaps, so that one of the candidates becomes the primary. Without data, it runs initdb."""

        candidates: list[str]


    @dataclass
    class SetAside:
        """Move this member's data directory away."""


    @dataclass
    class CloneAgain:
        """Clear this member's incomplete data directory, so that Patroni clones the primary."""


    @dataclass
    class Wait:
        reason: str


    Decision = Start | Adopt | Reset | SetAside | CloneAgain | Wait


    def decide(facts: Facts) -> Decision:
        running = any(one.running for one in facts.members.values())
        if not facts.owned:
            return Adopt() if running else first_start(facts)
        creators = set() if facts.database else set(facts.candidates) & set(facts.wanted)
        if creators and facts.with_data().keys() <= creators:
            return create(facts)
        data_remains = any(one.database == facts.database for one in facts.with_data().values())
        return join(facts) if running or data_remains else first_start(facts)


    def create(facts: Facts) -> Decision:
        if facts.me not in facts.candidates:
            return Wait(f"waiting for {facts.candidates[0]} to create the database. If it does not, its log says why")
        # Patroni cannot resume an interrupted attempt. It would use half a database, and its lock never expires.
        if facts.members[facts.me].database:
            return SetAside()
        return Reset([facts.me]) if facts.initializing else Start()


    def join(facts: Facts) -> Decision:
        mine = facts.members[facts.me].database
        if facts.candidates and facts.me not in facts.candidates:
            return Wait(f"waiting for {' or '.join(facts.candidates)} to become the first primary")
        has_primary = any(one.leads for one in facts.members.values())
        # Patroni cannot resume an interrupted clone, and clones only into an empty directory.
        if mine == DAMAGED and has_primary:
            return CloneAgain()
        if mine and facts.database in ("", mine):
            return Start()
        if mine not in ("", DAMAGED):
            return Wait(
                "this volume has a different database than the group. Restore it into a new group, or set it aside and "
                f"clone the primary: {facts.command(facts.me, f'mv /data/pgdata /data/pgdata.{mine}')}"
            )
        # An empty member waits here, because Patroni would run initdb if somebody deleted its ConfigMaps.
        if has_primary:
            return Start()
        holders = list(facts.with_data())
        if len(holders) == 1 and facts.waited and not unreported(facts):
            return Wait(
                f"only {holders[0]} still has data, and it may lack the latest commits. "
                f"To make it the primary: {facts.command(holders[0], SEED)}"
            )
        absent = [name for name in facts.last_standbys if name not in holders]
        if holders and absent and facts.last_primary not in holders and facts.waited:
            return Wait(
                f"there is no primary, because only {' or '.join(absent)} may have the latest commits. If that data "
                f"cannot return, run this in the member with the most data: {facts.command(holders[0], SEED)}"
            )
        return Wait("this volume has no database, and there is no primary to clone yet")


    def first_start(facts: Facts) -> Decision:
        holders = facts.with_data()
        if not holders:
            return start_without_data(facts)
        # Patroni compares only WAL positions, and a deposed primary can be far ahead on an abandoned timeline.
        newest = max(one.timeline for one in holders.values())
        candidates = sorted(name for name, one in holders.items() if one.timeline == newest)
        # Empty members name the command too, because a condition shows the message of only one member.
        source = facts.me if facts.me in holders else candidates[0]
        seed = f"To use the data of {source} and set all other data aside: {facts.command(source, SEED)}"
        if len({one.database for one in holders.values()}) > 1:
            return Wait(f"the members' volumes have different databases. {seed}")
        missing = unreported(facts)
        if missing and not can_start_without(missing, facts):
            reason = f"waiting for {missing[0]} to start, because its volume may have newer data"
            return Wait(f"{reason}. {seed}" if facts.waited else reason)
        if facts.me not in candidates:
            return Wait(f"waiting for {candidates[0]} to start with its data. If it does not, its log says why")
        if facts.shared:
            return Wait(
                f"this copy would use the {' and the '.join(facts.shared)} of {facts.original}. If that group still runs, "
                f"block this with a NetworkPolicy. Then: {facts.command(facts.me, 'rm /data/group')}"
            )
        return Reset(candidates)


    def can_start_without(missing: list[str], facts: Facts) -> bool:
        holders = facts.with_data()
        known = facts.last_primary in facts.wanted and all(one.database == facts.database for one in holders.values())
        if all(is_held_back(name, facts) and not (known and name in facts.older_claims) for name in missing):
            return True
        # Patroni's rule: the last primary has every commit, and so does one of any quorum + 1 synchronous standbys.
        complete = facts.last_primary in holders or len(holders.keys() & facts.last_standbys) > facts.quorum
        return known and complete and facts.waited


    def start_without_data(facts: Facts) -> Decision:
        has_served = facts.database or facts.last_primary
        for name in unreported(facts):
            held_back = is_held_back(name, facts)
            if name in facts.older_claims and held_back and facts.me not in facts.older_claims:
                return Wait(f"the volume of {name} may have data. Set startup.policy to Parallel, so that its pod starts")
            if not held_back and (name in facts.older_claims or has_served or not facts.waited):
                return Wait(f"waiting for {name} to start, because its volume may have data")
        for name, one in facts.members.items():
            if one.database == DAMAGED:
                return Wait(
                    f"the data of {name} is incomplete: it has no global/pg_control, or pg_basebackup has not finished. "
                    "Restore its volume again"
                )
        if facts.restore_job:
            return Wait(
                f"waiting for the Job {facts.restore_job}. If its pod cannot mount the volume, hibernate the group until "
                f"the Job is complete. To start without the dump, delete the Job and the ConfigMap {facts.restore_job}"
            )
        if facts.database:
            return Wait(
                "all volumes are empty, but Patroni remembers a database. Restore a backup, or start an empty database: "
                f"kubectl delete configmap -n {facts.namespace} -l cluster-name={facts.scope}"
            )
        return Reset([facts.me])


    def unreported(facts: Facts) -> list[str]:
        return [name for name in facts.wanted if not facts.members.get(name, Member()).reported]


    def is_held_back(name: str, facts: Facts) -> bool:
        """With OrderedReady, the operator creates this pod only after the earlier members are serving."""
        return facts.ordered_startup and name not in facts.members
  scope.py: |
    """Reads and changes a Patroni scope in the Kubernetes API: its ConfigMaps, and the annotations of its pods."""

    import hashlib
    import json
    import os
    import pathlib
    import re
    import ssl
    import urllib.error
    import urllib.request
    from typing import Any

    from decision import Facts, Member

    Object = dict[str, Any]
    ACCOUNT = pathlib.Path("/var/run/secrets/kubernetes.io/serviceaccount")
    # Both annotations contain the UID of their object. A restored object has a new UID, which reveals it as a copy.
    REPORT = "postgresql.stowage.dev/volume"  # On each pod.
    RECORD = "postgresql.stowage.dev/owner"  # On the ConfigMap SCOPE-config.


    def request(method: str, path: str, body: Object | None = None, api: str = "api/v1") -> Object:
        """Returns an empty object if there is nothing to get or delete."""
        host, port = os.environ["KUBERNETES_SERVICE_HOST"], os.environ["KUBERNETES_SERVICE_PORT"]
        server = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
        url = f"https://{server}/{api}/namespaces/{os.environ['STOWAGE_NAMESPACE']}/{path}"
        headers = {
            "Authorization": f"Bearer {(ACCOUNT / 'token').read_text().strip()}",
            "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json",
        }
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=ACCOUNT / "ca.crt"))
        call = urllib.request.Request(url, json.dumps(body).encode() if body else None, headers, method=method)
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({}), tls).open(call, timeout=10) as response:
                return dict(json.load(response))
        except urllib.error.HTTPError as error:
            if error.code == 404 and method in ("GET", "DELETE"):
                return {}
            if error.code == 403:
                raise PermissionError(f"{method} {path} is forbidden. Allow it in the recipe's Role") from None
            raise


    def cluster_id() -> str:
        """Kubernetes clusters have no names, but each has its own certificate authority."""
        return hashlib.sha256((ACCOUNT / "ca.crt").read_bytes()).hexdigest()[:8]


    def read_group(name: str) -> Object:
        return request("GET", f"statefulgroups/{name}", api="apis/stowage.dev/v1alpha1")


    def annotate(resource: str, item: Object, annotations: Object) -> Object:
        """Fails with a conflict if the object has changed since it was read."""
        metadata = {"resourceVersion": item["metadata"]["resourceVersion"], "annotations": annotations}
        return request("PATCH", f"{resource}/{item['metadata']['name']}", {"metadata": metadata})


    def annotation(item: Object, key: str) -> str:
        return str(item.get("metadata", {}).get("annotations", {}).get(key, ""))


    def parsed(item: Object, key: str) -> Object:
        try:
            return dict(json.loads(annotation(item, key)))
        except (TypeError, ValueError):
            return {}


    def label(pod: Object, key: str) -> str:
        return str(pod["metadata"]["labels"].get(key, ""))


    def runs_patroni(pod: Object) -> bool:
        """Tells whether Patroni's annotation was written in this pod, and not in the original of a restored pod."""
        url, status = parsed(pod, "status").get("api_url"), pod["status"]
        if not url or status.get("phase") in ("Failed", "Succeeded"):
            return False
        # Without a report nothing shows that the pod is a copy, and a wrong no could start a second primary.
        return bool(parsed(pod, REPORT).get("uid", pod["metadata"]["uid"]) == pod["metadata"]["uid"])


    def member(pod: Object) -> Member:
        report, running = parsed(pod, REPORT), runs_patroni(pod)
        leads = running and parsed(pod, "status").get("role") in ("primary", "master", "standby_leader")
        if report.get("uid") != pod["metadata"]["uid"]:
            return Member(running=running, leads=leads)
        return Member(True, report["database"], report["timeline"], running, leads)


    class Scope:
        """The scope as this member sees it at one moment."""

        def __init__(self, settings: Object) -> None:
            self.me, self.group = os.environ["PATRONI_NAME"], os.environ["STOWAGE_GROUP"]
            self.name = os.environ.get("PATRONI_SCOPE") or settings["scope"]
            self.scope_label = settings["kubernetes"].get("scope_label", "cluster-name")
            self.labels = {**settings["kubernetes"]["labels"], self.scope_label: self.name}
            self.config = request("GET", f"configmaps/{self.name}-config")
            self.sync = request("GET", f"configmaps/{self.name}-sync")
            pods = request("GET", f"pods?labelSelector={self.scope_label}")["items"]
            self.pods = {pod["metadata"]["name"]: pod for pod in pods}
            if self.me not in self.pods or not self.contains(self.pods[self.me]):
                # If the label has changed, the restarted container gets the new value.
                raise SystemExit(f"error: the pod needs the labels {self.labels}")
            record = parsed(self.config, RECORD)
            self.record = record if self.config and record.get("uid") == self.config["metadata"]["uid"] else {}
            self.group_uid = label(self.pods[self.me], "stowage.dev/group-uid")
            self.owned = self.record.get("groupUID") == self.group_uid

        def contains(self, pod: Object) -> bool:
            return bool(self.labels.items() <= pod["metadata"]["labels"].items())

        def is_member(self, pod: Object) -> bool:
            return label(pod, "stowage.dev/group") == self.group and label(pod, "stowage.dev/shard") == "0"

        def refusal(self) -> str:
            """Returns the reason why this member must stay out of the scope, if there is one."""
            if not self.is_member(self.pods[self.me]):
                return "the PostgreSQL recipe supports only one shard. Set spec.shards to 1, and create another group"
            for name, pod in self.pods.items():
                scope = parsed(pod, REPORT).get("scope") or label(pod, self.scope_label)
                differs = scope != self.name or not self.contains(pod)
                if differs and self.is_member(pod) and name != self.me and runs_patroni(pod):
                    return (
                        f"{name} runs in the Patroni scope {scope}, but this pod has another scope or other labels. "
                        "That would give two primaries. Change them back"
                    )
            if user := self.other_user():
                return (
                    f"the Patroni scope {self.name} belongs to {user}. Create this group in another namespace, or change "
                    f"its label {self.scope_label} and add the ConfigMaps of that scope to the recipe's Role"
                )
            return ""

        def other_user(self) -> str:
            # An earlier recipe left no record, but the name of the last primary begins with that of its group.
            primary = re.fullmatch(r"(.+)-\d+-\d+", annotation(self.sync, "leader"))
            owner = parsed(self.config, RECORD).get("group") or (primary[1] if primary else "")
            if owner == self.group:
                return ""
            if owner and read_group(owner):
                return f"the group {owner}"
            for name, pod in self.pods.items():
                if self.contains(pod) and not self.is_member(pod) and runs_patroni(pod):
                    return f"the pod {name}"
            return ""

        def report(self, database: str, timeline: int, refused: bool) -> None:
            """Tells the other members what is on this volume, and that Patroni is not running here."""
            pod = self.pods[self.me]
            uid, before = pod["metadata"]["uid"], parsed(pod, REPORT)
            copied = before.get("copied", False) or before.get("uid", uid) != uid
            report = {"uid": uid, "copied": copied, "scope": self.name, "database": database, "timeline": timeline}
            # Without this tag, the scope's primary would keep WAL for a refused pod.
            status = {"tags": {"nostream": True, "nofailover": True}} if refused else {}
            if (before, parsed(pod, "status")) != (report, status):
                changes = {REPORT: json.dumps(report), "status": json.dumps(status) if status else None}
                self.pods[self.me] = annotate("pods", pod, changes)

        def forget_copied_addresses(self) -> None:
            for pod in self.pods.values():
                if self.contains(pod) and "api_url" in parsed(pod, "status") and not runs_patroni(pod):
                    annotate("pods", pod, {"status": None})

        def facts(self, waited: bool) -> Facts:
            pod = self.pods[self.me]
            wanted = [f"{self.group}-0-{ordinal}" for ordinal in range(int(annotation(pod, "stowage.dev/replicas")))]
            older = [f"{self.group}-0-{ordinal}" for ordinal in os.environ.get("OLDER_CLAIMS", "").split()]
            facts = Facts(
                me=self.me,
                namespace=pod["metadata"]["namespace"],
                scope=self.name,
                members={name: member(one) for name, one in self.pods.items() if self.is_member(one)},
                wanted=wanted,
                # The variable of a restored pod describes the claims of the original.
                older_claims=wanted if parsed(pod, REPORT).get("copied") else older,
                waited=waited,
                owned=self.owned,
                database=annotation(self.config, "initialize"),
                initializing=self.config.get("metadata", {}).get("annotations", {}).get("initialize") == "",
                candidates=self.record.get("candidates", []),
                last_primary=annotation(self.sync, "leader"),
                last_standbys=annotation(self.sync, "sync_standby").split(","),
                quorum=int(annotation(self.sync, "quorum") or 0),
            )
            if not any(one.running for one in facts.members.values()):
                if not self.owned and set(wanted) - set(facts.members):
                    startup = read_group(self.group).get("spec", {}).get("startup", {})
                    facts.ordered_startup = startup.get("policy") == "OrderedReady"
                for script in request("GET", f"configmaps?labelSelector=stowage.dev/restore-of={self.group}")["items"]:
                    facts.restore_job = script["metadata"]["name"]
            return facts

        def create(self, suffix: str, annotations: Object) -> Object:
            metadata = {"name": f"{self.name}-{suffix}", "labels": self.labels, "annotations": annotations}
            return request("POST", "configmaps", {"metadata": metadata})

        def write_record(self, annotations: Object | None = None, **changes: object) -> None:
            """If several members write at the same time, only one of them succeeds."""
            self.config = self.config or self.create("config", {})
            self.record |= {"uid": self.config["metadata"]["uid"], "group": self.group, "groupUID": self.group_uid}
            self.record = {key: value for key, value in (self.record | changes).items() if value}
            self.config = annotate("configmaps", self.config, {**(annotations or {}), RECORD: json.dumps(self.record)})

        def begin_reset(self, database: str, settings: Object, candidates: list[str], set_aside: list[str]) -> None:
            """No member starts Patroni until this member has called finish_reset, if necessary after a restart."""
            annotations = {"initialize": database or None, "history": None}
            if database:
                settings = parsed(self.config, "config") or settings
                # Snapshots are often taken while Patroni is paused, and a paused Patroni does not start PostgreSQL.
                annotations["config"] = json.dumps({key: value for key, value in settings.items() if key != "pause"})
            self.write_record(annotations, resetBy=self.me, candidates=candidates, setAside=set_aside)

        def finish_reset(self) -> None:
            for suffix in ("leader", "failover", "sync"):
                request("DELETE", f"configmaps/{self.name}-{suffix}")
            if annotation(self.config, "initialize") and (candidates := self.record.get("candidates")):
                # To Patroni, this looks like a failed primary. It promotes a candidate only after comparing all of them.
                quorum = str(len(candidates) - 1)
                self.create("sync", {"leader": "restore", "sync_standby": ",".join(candidates), "quorum": quorum})
            self.write_record(resetBy=None)
  volume.py: |
    """Inspects and prepares this member's data directory while PostgreSQL is stopped."""

    import contextlib
    import json
    import pathlib
    import re
    import shutil
    import subprocess
    import sys
    import time
    from typing import Any

    from decision import DAMAGED

    IN_PRODUCTION = 6  # The state that pg_control has while a primary is running.


    def database(data: pathlib.Path) -> str:
        """Returns the system identifier, which is the first field of pg_control."""
        # pg_basebackup renames its manifest after its fsync. Until then, a power loss can damage any file.
        if (data / "backup_label").exists() and (data / "backup_manifest.tmp").exists():
            return DAMAGED
        control = data / "global/pg_control"
        if control.exists() and (identifier := int.from_bytes(control.read_bytes()[:8], sys.byteorder)):
            return str(identifier)
        return DAMAGED if any(data.glob("*")) else ""


    def timeline(data: pathlib.Path) -> int:
        """Reads the names of the WAL segments, because pg_control learns of a failover only at a later checkpoint."""
        return max((int(segment.name[:8], 16) for segment in data.glob("pg_wal/" + "[0-9A-F]" * 24)), default=0)


    def saved_settings(data: pathlib.Path) -> Any:
        """Returns Patroni's copy of the settings that patronictl edit-config changes."""
        try:
            return json.loads((data / "patroni.dynamic.json").read_text())
        except (FileNotFoundError, ValueError):
            return None


    def record_group(data: pathlib.Path, group: str) -> None:
        """Lets a copy of this volume recognize that it is one. A full volume must not prevent the start."""
        if recorded_group(data) != group:
            with contextlib.suppress(OSError):
                data.with_name("group").write_text(group)


    def recorded_group(data: pathlib.Path) -> str:
        record = data.with_name("group")
        return record.read_text() if record.exists() else ""


    def outside_connections(data: pathlib.Path) -> list[str]:
        """Returns what PostgreSQL would use outside of the group as soon as it starts."""
        found = []
        # Without subscriptions, this file has only a magic number and a checksum.
        if any(origins.stat().st_size > 8 for origins in data.glob("pg_logical/replorigin_checkpoint")):
            found.append("subscriptions")
        archives = re.compile(rb"(?im)^[ \t]*archive_mode[ \t=']+(on|always|true|yes|1)\b")
        if any(archives.search(settings.read_bytes()) for settings in data.glob("postgresql*.conf")):
            found.append("WAL archive")
        return found


    def prepare(data: pathlib.Path) -> None:
        # A restored directory may be writable for the group, which PostgreSQL refuses.
        if data.exists() and data.stat().st_mode & 0o027:
            data.chmod(0o700)
        # On a copy, this setting names the original's primary. Overwriting one byte also works on a full volume.
        for settings in data.glob("postgresql*.conf*"):
            for line in re.finditer(rb"(?im)^[ \t]*primary_conninfo\b", settings.read_bytes()):
                with settings.open("r+b") as file:
                    file.seek(line.start())
                    file.write(b"#")


    def recover_as_standby(data: pathlib.Path, seconds: int) -> None:
        """Replays the WAL of a copy of a running primary without adding to it.

        Patroni's crash recovery would write WAL on the same timeline, so the copy would diverge from the other members.
        """
        control = data / "global/pg_control"
        if not control.exists() or int.from_bytes(control.read_bytes()[16:20], sys.byteorder) != IN_PRODUCTION:
            return
        (data / "standby.signal").touch()
        (data / "postmaster.pid").unlink(missing_ok=True)
        # If this fails, Patroni starts PostgreSQL in its own way and reports the cause.
        for action in (["start", "-o", "-c listen_addresses="], ["stop"]):
            subprocess.run(["pg_ctl", "-D", data, f"--timeout={seconds}", *action], check=False)


    def clear_incomplete(data: pathlib.Path, group: str) -> None:
        """Deletes a part of a clone, because the volume may not hold two copies. Other data may be somebody's last copy."""
        # pg_basebackup writes backup_label first, and the group is recorded before Patroni starts it.
        if (data / "backup_label").exists() and recorded_group(data) == group:
            print("the clone of the primary was interrupted, so it starts again", flush=True)
            shutil.rmtree(data)
        else:
            set_aside(data, "the data directory is incomplete")


    def set_aside(data: pathlib.Path, reason: str) -> None:
        if database(data):
            target = data.rename(f"{data}.{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}")
            print(f"{reason}, so this member's data was moved to {target}", flush=True)
  client-role.sql: |
    -- Gives clients the role app, which is no superuser, and a database of that name. Without APP_PASSWORD, it does nothing.
    \set ON_ERROR_STOP on
    \set password `printenv APP_PASSWORD || true`
    SELECT :'password' <> '' AS has_password \gset
    \if :has_password
      SET log_statement = none;
      SET log_min_duration_statement = -1;
      SET log_min_error_statement = panic;
      SELECT 'CREATE ROLE app LOGIN' WHERE to_regrole('app') IS NULL \gexec
      ALTER ROLE app PASSWORD :'password';
      SELECT 'CREATE DATABASE app OWNER app' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'app') \gexec
    \endif
  seed.sh: |
    # Makes this member the primary of a group that has none, even if another volume may have newer data.
    exec python3 /recipe/start.py seed
  pre-promote.sh: |
    # Patroni runs this after the member has taken the leader lock, and elects another member if it fails.
    # The former primary may only be frozen. When it wakes up, each standby that still follows it confirms commits that
    # this member would lack. So this waits until the standbys have left it, and compares their positions only then.
    refuse() { echo "refusing the promotion, because $*"; exit 1; }
    query() { psql -XAtqw -U postgres -d postgres -h "$1" -c "$2"; }
    position="greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())"

    has_left_former_primary() {
      query "$1" "SELECT current_setting('primary_conninfo') ~ '^$|host=$POD_IP( |$)'
        AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE sender_host <> '$POD_IP')"
    }

    # Fails if the standby does not answer.
    await_standby() {
      while left=$(has_left_former_primary "$1") && [ "$left" = f ]; do
        echo "the standby $1 still follows the former primary"
        if [ "$(date +%s)" -ge "$deadline" ]; then
          # The role hook shows this file in the group's conditions.
          echo "$1" > /tmp/stuck-standby
          refuse "the standby $1 could still confirm commits of the former primary"
        fi
        sleep 0.2
      done
      [ -n "$left" ]
    }

    export PGPASSWORD="$SUPERUSER_PASSWORD" PGCONNECT_TIMEOUT=3 PGOPTIONS='-c statement_timeout=3s'
    deadline=$(($(date +%s) + 30))
    # The switchover hook creates this file. An older one belongs to a switchover that did not happen.
    is_named=$(find /tmp/named-candidate -mmin -30 -print -delete 2>/dev/null)
    case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
    standbys=$(curl -fsS --noproxy '*' --max-time 5 "http://$api/cluster" |
      jq -r '.members[] | select(.role == "quorum_standby" and .host != env.POD_IP and (.tags.nofailover | not)).host')

    for standby in $standbys; do
      if await_standby "$standby" && theirs=$(query "$standby" "SELECT $position"); then
        [ "$(query "$PGHOST" "SELECT $position < '$theirs'")" != t ] || refuse "the standby $standby has newer data"
      else
        # In a failover, Patroni has already heard from enough standbys, or a person has accepted the loss.
        [ -z "$is_named" ] || refuse "the standby $standby does not answer, and may have newer data"
      fi
    done
  disconnect.sh: |
    # Clients can reach a former primary until their node routes the primary's Service to the new one. Their pools would keep these
    # connections, although every write fails. So this closes them for some time, because kube-proxy may need ten seconds.
    # Patroni runs this with the event and the member's role, and kills it at the next event.
    has_primary_label() { grep -qsx primary /stowage/pod/role; }

    # Running queries and open transactions continue. So do the short sessions of pre-promote.sh, on which a safe failover depends.
    close_connections() {
      psql -XAtq -U postgres -d postgres -c "SELECT format('closed %s connections, because this member is no longer the primary',
          count(pg_terminate_backend(pid)))
        FROM pg_stat_activity
        WHERE pg_is_in_recovery() AND backend_type = 'client backend' AND client_addr IS NOT NULL
          AND state IN ('idle', 'idle in transaction (aborted)') AND backend_start < now() - interval '1 second'
        HAVING count(*) > 0"
    }

    [ "$2" = replica ] || exit 0
    [ "$1" = on_role_change ] || has_primary_label || exit 0
    # The label stays while the operator is down, and seems to stay while this node cannot reach the API server.
    while has_primary_label; do sleep 2; close_connections; done
    for pause in 2 2 4 8; do sleep $pause; close_connections; done
  pre-stop.sh: |
    # A failover needs the votes of the synchronous standbys. So a member that will not return keeps running until the
    # primary no longer counts on it. Patroni itself waits only a few seconds, which is too short if the primary fails.
    [ -n "$(find /tmp/leaving -mmin -30 2>/dev/null)" ] || exit 0
    case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
    patroni_api() { path=$1; shift; curl -fsS --noproxy '*' --max-time 5 "http://$api/$path" "$@"; }

    # If this member wins the election, the operator asks it to switch over.
    is_released() {
      role=$(patroni_api cluster | jq -r '.members[] | select(.name == env.PATRONI_NAME).role')
      case $role in
        leader) has_led=yes; false ;;
        quorum_standby) false ;;
        # Patroni can hang if it is stopped while it demotes the member.
        *) [ -z "${has_led:-}" ] || patroni_api replica > /dev/null ;;
      esac
    }

    echo 'tags: {nosync: true}' > /tmp/patroni.d/tags.yaml
    patroni_api reload -X POST -u "$PATRONI_RESTAPI_USERNAME:$PATRONI_RESTAPI_PASSWORD"
    deadline=$(($(date +%s) + 60))
    until is_released || [ "$(date +%s)" -ge "$deadline" ]; do sleep 0.5; done
---
apiVersion: stowage.dev/v1alpha1
kind: StatefulGroup
metadata: {name: postgresql}
spec:
  replicas: 3
  consensus: {type: PrimaryReplica}
  roles:
  - {name: primary, updatePriority: 2, cardinality: One}
  - {name: replica, updatePriority: 1}
  roleProbe: {periodSeconds: 1}
  # Patroni itself clones new members and forgets former ones, so there is no join and no leave.
  agent:
    role:
      command:
      - sh
      - -ec
      - |
        # Prints the role and the timeline, or the reason why the member does not serve.
        fail() { echo "$*"; exit 1; }

        check_volume() {
          stat -f -c '%a %S %c %d' /data | {
            read -r blocks block_size inodes free_inodes
            [ $((blocks * block_size >> 20)) -ge 16 ] && { [ "$inodes" = 0 ] || [ "$free_inodes" != 0 ]; }
          } || fail "PostgreSQL is not running, and its volume is full. Expand the claim data-$PATRONI_NAME"
        }

        check_user() {
          [ -e /data/pgdata/PG_VERSION ] || id -un > /dev/null 2>&1 ||
            fail "initdb cannot run as the user ID $(id -u), which the image's /etc/passwd lacks. Set runAsUser to a user of the image," \
              "such as 101 in Spilo"
        }

        # This hook runs every second, and starting jq would cost more than all the rest.
        field() {
          case $status in *"\"$1\": "*) value=${status#*"\"$1\": "} ;; *) value= ;; esac
          value=${value#\"}
          value=${value%%[\",\}]*}
        }

        [ ! -s /tmp/waiting ] || { check_user; fail "$(cat /tmp/waiting)"; }
        case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
        status=$(curl -fs --noproxy '*' "http://$api/patroni") || { check_volume; check_user; fail "Patroni does not answer"; }
        field state
        if [ "$value" != running ]; then
          check_volume
          check_user
          field pause
          [ "$value" != true ] || fail "Patroni is paused, so it does not start PostgreSQL. To resume:" \
            "kubectl exec $PATRONI_NAME -n $STOWAGE_NAMESPACE -c postgresql -- patronictl -c /recipe/patroni.yaml resume"
        fi
        field role
        role=$value
        if [ -s /tmp/stuck-standby ] && [ "$role" != primary ] && [ -n "$(find /tmp/stuck-standby -mmin -1)" ]; then
          fail "a promotion was refused, because the standby at $(cat /tmp/stuck-standby) still followed the former primary." \
            "If there is still no primary, delete that standby's pod"
        fi
        field timeline
        echo "$role ${value#null}"
      names: {primary: primary, replica: replica, "*": ""}
    preDisruption:
      command:
      - sh
      - -ec
      - |
        # Commits need a primary and a synchronous standby among the other members.
        case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
        cluster=$(curl -fsS "http://$api/cluster")
        case $cluster in *'"pause": true'*) echo "Patroni is paused, and would not start PostgreSQL again. Run patronictl resume"; exit 1 ;; esac
        others=$(printf %s "$cluster" | jq --arg me "$PATRONI_NAME" '[.members[] | select(.name != $me)
          | select(.role == "leader" or .role == "quorum_standby" and .state == "streaming")] | length')
        [ "${others:-0}" -ge 2 ] || { echo "fewer than two other members are in sync"; exit 1; }
        # pre-stop.sh looks for this file.
        if [ "$STOWAGE_LEAVING" = true ]; then touch /tmp/leaving; else rm -f /tmp/leaving; fi
    switchover:
      unless:
        http: {url: "http://$(POD_IP):8008/replica"}
      command:
      - sh
      - -ec
      - |
        fail() { echo "$*"; exit 1; }

        # Patroni promotes a named candidate without comparing it with the other standbys.
        wait_for_candidate() {
          position=$(printf %s "$status" | jq .xlog.location)
          for _ in 1 2 3 4 5; do
            psql -XAtq -U postgres -d postgres -c "SELECT application_name FROM pg_stat_replication
              WHERE sync_state = 'quorum' AND flush_lsn - '0/0' >= $position" | grep -qxF "$candidate" && return
            sleep 1
          done
          fail "$candidate has not received all commits"
        }

        # The primary keeps committing until it stops. With this file, the candidate's pre-promote.sh must reach all standbys.
        notify_candidate() {
          host=$(curl -fsS "http://$api/cluster" | jq -er --arg name "$candidate" '.members[] | select(.name == $name).host')
          PGPASSWORD=$PATRONI_SUPERUSER_PASSWORD PGCONNECT_TIMEOUT=5 \
            psql -Xqw -h "$host" -U postgres -d postgres -c "COPY (SELECT) TO '/tmp/named-candidate'"
        }

        # The election needs the vote of every standby that Patroni has recorded. For some seconds after a failure, the record
        # still has the lost member, or lists this primary as a standby. A switchover would then leave the shard without a primary.
        require_current_voters() {
          streaming=$(printf %s "$status" | jq -r '.replication[] | select(.sync_state == "quorum").application_name' | sort)
          recorded=$(curl -fsS "http://$api/cluster" | jq -r '.members[] | select(.role == "quorum_standby").name' | sort)
          configured=$(sed -n 's/^synchronous_standby_names.*(\(.*\)).*/\1/p' /data/pgdata/postgresql.conf | tr -d '\\"' | tr , '\n' | sort)
          if [ "$streaming" != "$recorded" ] || [ "$streaming" != "$configured" ]; then
            fail "Patroni has not updated its list of synchronous standbys yet"
          fi
        }

        # The primary lists a standby for a minute after its link has failed, and its shutdown would wait for that standby while
        # clients cannot write. So each standby must confirm some WAL first. txid_current() writes some in an idle database.
        # The stream of a member that is being copied confirms WAL only rarely, but at once in a shutdown. Patroni starts the copy again.
        require_live_standbys() {
          positions="SELECT application_name, pid, flush_lsn FROM pg_stat_replication
            WHERE usename = 'standby' AND state = 'streaming' AND application_name <> 'pg_basebackup'"
          before=$(psql -XAtq -U postgres -d postgres -c "$positions" -c "SELECT FROM txid_current()") || return 0
          for _ in $(seq 25); do
            silent=$(psql -XAtq -U postgres -d postgres -c "$positions" | grep . | grep -xF "$before") || return 0
            sleep 0.2
          done
          fail "the standby ${silent%%|*} does not answer the primary. Check the network between the members"
        }

        case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
        status=$(curl -fsS "http://$api/patroni")
        case $status in *'"pause": true'*) fail "Patroni is paused. Run patronictl resume" ;; esac
        # The new primary needs a standby at once, and the old primary takes seconds to become one.
        standbys=$(printf %s "$status" | jq '[.replication[]? | select(.sync_state == "quorum")] | length')
        [ "$standbys" -ge 2 ] || fail "fewer than two standbys are in sync"
        require_current_voters
        require_live_standbys

        # Patroni chooses, because the other standbys then follow the winner sooner. The candidate counts only if a user has named it,
        # or if another standby is about to stop.
        request="\"leader\": \"$PATRONI_NAME\""
        case $STOWAGE_OPERATION_ID in */SwitchoverTo/*)
          candidate=$STOWAGE_CANDIDATE
          wait_for_candidate
          notify_candidate
          request="$request, \"candidate\": \"$candidate\"" ;;
        esac
        curl -sS --fail-with-body -u "$PATRONI_RESTAPI_USERNAME:$PATRONI_RESTAPI_PASSWORD" "http://$api/switchover" -d "{$request}"
        # Patroni can hang if it is stopped while it demotes the member. The preStop hook waits for this command.
        until curl -fs "http://$api/replica" > /dev/null; do sleep 0.5; done
    postRestart:
      command:
      - sh
      - -ec
      - |
        # Succeeds on the primary and on a synchronous standby that streams. A last line that begins with "problem:" or
        # "outage:" appears in the group's conditions, and does not block an update.
        fail() { echo "$*"; exit 1; }
        report() { echo "$*"; exit 0; }
        field() { echo "$status" | grep -o "\"$1\": \"[^\"]*" | cut -d '"' -f 4; }

        has_free_mebibytes() {
          stat -f -c '%a %S %c %d' /data | {
            read -r blocks block_size inodes free_inodes
            [ $((blocks * block_size >> 20)) -ge "$1" ] && { [ "$inodes" = 0 ] || [ "$free_inodes" != 0 ]; }
          }
        }

        # Prints what keeps commits from returning. PostgreSQL still lists a standby for a minute after its link has failed,
        # so this also looks for a commit that is waiting.
        commit_obstacle() {
          psql -XAtq -U postgres -d postgres -c "SELECT CASE
            WHEN current_setting('synchronous_standby_names') <> '' AND NOT pg_is_in_recovery()
              AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state IN ('quorum', 'sync')) THEN 'no standby'
            ELSE (SELECT min(query_start)::text FROM pg_stat_activity
              WHERE wait_event = 'SyncRep' AND query_start < now() - interval '5 seconds') END" 2>&1
        }

        check_primary() {
          has_free_mebibytes 1 || report "outage: the primary's volume is full. $expand"
          if ! obstacle=$(commit_obstacle); then
            case $status in *'"sync_state": "quorum"'* | *'"sync_state": "sync"'*) ;; *) report "outage: $commits_wait" ;; esac
            case $obstacle in *"too many clients"*) report "problem: all connections are in use. Close some, or raise max_connections" ;; esac
            report "problem: the primary does not answer a query: $(echo "$obstacle" | head -n 1)"
          fi
          if [ -n "$obstacle" ] && sleep 3 && [ "$(commit_obstacle)" = "$obstacle" ]; then report "outage: $commits_wait"; fi
          case $status in *'"pause": true'*) report "problem: Patroni is paused, so it does not fail over. To resume: $patronictl resume" ;; esac
        }

        check_link() {
          primary=$(sed -n "s/^primary_conninfo.*[ ']host=\([^ ']*\).*/\1/p" /data/pgdata/postgresql.conf)
          [ -z "$primary" ] || pg_isready -q -t 5 -U postgres -h "$primary" || [ $? != 2 ] ||
            fail "the standby cannot reach the primary at $primary. Check the network between the members"
        }

        explain_standby() {
          has_free_mebibytes 16 || fail "the standby's volume is full. $expand"
          case $status in *'"cluster_unlocked": true'*)
            fail "there is no primary. Patroni waits for the members that may have newer commits. If their data is lost for good:" \
              "$patronictl failover --force --candidate $PATRONI_NAME" ;;
          esac
          check_link
          [ -n "$primary" ] || fail "the standby does not follow the primary yet"
          case $(PGPASSWORD=$PATRONI_REPLICATION_PASSWORD psql -Xw -h "$primary" -U standby -d replication=true -c IDENTIFY_SYSTEM 2>&1) in
            *"password authentication failed"*)
              fail "the primary refuses the standby's password. Give the role standby the password of the Secret. If the Secret has changed, delete this pod" ;;
          esac
          fail "the standby does not stream. If its log says that WAL was removed or has diverged:" \
            "$patronictl reinit --force $(field scope) $PATRONI_NAME"
        }

        export PGCONNECT_TIMEOUT=5
        expand="Expand the claim data-$PATRONI_NAME"
        commits_wait="commits wait, because no standby confirms them. Check the standbys and the network between the members"
        patronictl="kubectl exec $PATRONI_NAME -n $STOWAGE_NAMESPACE -c postgresql -- patronictl -c /recipe/patroni.yaml"
        case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac

        in_quorum=true
        status=$(curl -s --fail-with-body "http://$api/read-only-quorum") || in_quorum=false
        [ -n "$status" ] || fail "Patroni does not answer"
        case $in_quorum/$(field role)/$(field replication_state) in
          true/primary/*) check_primary ;;
          true/*/streaming) check_link ;;
          false/primary/*)
            has_free_mebibytes 16 || fail "the primary's volume is full. $expand"
            fail "the primary is not running, or has lost Patroni's leader lock" ;;
          false/*/streaming) check_link; fail "the standby is catching up, and does not confirm commits yet" ;;
          *) explain_standby ;;
        esac
        # PostgreSQL stops when it cannot create the next WAL segment of 16 MiB.
        has_free_mebibytes 16 || report "problem: the volume is full. $expand"
        if [ -s /tmp/connections ] && [ -n "$(find /tmp/connections -mmin -60)" ]; then report "problem: $(cat /tmp/connections)"; fi
  services:
    ports:
    - {name: postgresql, port: 5432}
    # Service postgresql-0-primary selects the primary, postgresql-0-client all ready members.
    client: {policy: Create, roles: [primary]}
  volumeClaimTemplates:
  - name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 10Gi}}
  template:
    metadata:
      # Patroni finds its members by these labels.
      labels: {application: patroni, cluster-name: postgresql}
      # This volume holds no data, so the rebalancer may move the member.
      annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp}
    spec:
      serviceAccountName: postgresql
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 101
        runAsGroup: 103
        fsGroup: 103
        # PostgreSQL refuses a data directory that the kubelet has made writable for the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: postgresql
        image: ghcr.io/zalando/spilo-18:4.1-p2
        # start.py becomes Patroni, which as process 1 can deadlock in its handler of SIGCHLD.
        command: [dumb-init, --single-child, python3, /recipe/start.py]
        env:
        # The image has several major versions of PostgreSQL. This chooses 17.
        - {name: PATH, value: "/usr/lib/postgresql/17/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
        - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: PGHOST, value: /tmp}
        - {name: OLDER_CLAIMS, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['stowage.dev/older-claims']"}}}
        - {name: PATRONI_SCOPE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['cluster-name']"}}}
        - {name: PATRONI_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: PATRONI_KUBERNETES_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
        - {name: PATRONI_POSTGRESQL_LISTEN, value: "$(POD_IP):5432"}
        - {name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: "$(POD_IP):5432"}
        - {name: PATRONI_RESTAPI_LISTEN, value: "$(POD_IP):8008"}
        - {name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: "$(POD_IP):8008"}
        - {name: PATRONI_RESTAPI_USERNAME, value: patroni}
        - {name: PATRONI_RESTAPI_PASSWORD, valueFrom: &password {secretKeyRef: {name: postgresql, key: password}}}
        - {name: PATRONI_SUPERUSER_PASSWORD, valueFrom: *password}
        - {name: PATRONI_REPLICATION_PASSWORD, valueFrom: *password}
        # Patroni hides its own variables from pre-promote.sh.
        - {name: SUPERUSER_PASSWORD, valueFrom: *password}
        - {name: APP_PASSWORD, valueFrom: {secretKeyRef: {name: postgresql-app, key: password, optional: true}}}
        ports:
        - {name: postgresql, containerPort: 5432}
        - {name: patroni, containerPort: 8008}
        lifecycle:
          preStop: {exec: {command: [sh, /recipe/pre-stop.sh]}}
        # A standby is ready while PostgreSQL runs. Since Patroni 4.1, /readiness alone would fail on all standbys
        # during a failover or a large write.
        readinessProbe:
          exec:
            command:
            - sh
            - -c
            - |
              case $POD_IP in *:*) api="[$POD_IP]:8008" ;; *) api=$POD_IP:8008 ;; esac
              curl -fs --noproxy '*' "http://$api/readiness" || curl -fs --noproxy '*' "http://$api/health"
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          requests: {cpu: 100m, memory: 512Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: recipe, mountPath: /recipe}
        - {name: tmp, mountPath: /tmp}
        - {name: shm, mountPath: /dev/shm}
      volumes:
      - {name: recipe, configMap: {name: postgresql}}
      - {name: tmp, emptyDir: {}}
      # Parallel queries need more than the 64 MiB that a container gets by default.
      - {name: shm, emptyDir: {medium: Memory}}
