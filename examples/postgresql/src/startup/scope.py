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
