#!/usr/bin/env python3
"""Measures how soon the operator recreates a lost member while another namespace keeps it busy.

On a real kube-apiserver and etcd, one namespace has a group whose members are ready. Its members are deleted one after
another, and each time until the new pod exists is measured: while nothing else happens (quiet), while another namespace's
groups have just been created (created), and after a change of all their templates (changed).
Needs a build of stowage-operator; `make bench-operator` makes it.
"""

import argparse
import base64
import http.client
import itertools
import json
import ssl
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "tests"))
from harness import ROOT, ControlPlane

GROUPS = "/apis/stowage.dev/v1alpha1/namespaces/{}/statefulgroups"
PODS = "/api/v1/namespaces/{}/pods"
MERGE_PATCH = "application/merge-patch+json"
BUSY, CALM = "busy", "calm"  # the namespaces
LONGEST_WAIT = 120.0  # seconds until a measurement is given up


class Api:
    """The API server, with one connection for each thread."""

    def __init__(self, kubeconfig: Path) -> None:
        text = kubeconfig.read_text(encoding="utf-8")

        def field(key: str) -> str:
            return text.split(key + ": ")[1].split("\n")[0].strip().strip('"')

        self.host = field("server").removeprefix("https://")
        self.tls = ssl.create_default_context(cadata=base64.b64decode(field("certificate-authority-data")).decode())
        pair = kubeconfig.with_suffix(".pem")
        pair.touch(mode=0o600)
        pair.write_bytes(
            base64.b64decode(field("client-certificate-data")) + base64.b64decode(field("client-key-data"))
        )
        self.tls.load_cert_chain(pair)
        self.own = threading.local()

    def call(self, method: str, path: str, body: object = None, kind: str = "application/json") -> dict[str, Any]:
        """The answer; empty for what is not found."""
        if not hasattr(self.own, "connection"):
            self.own.connection = http.client.HTTPSConnection(self.host, context=self.tls, timeout=60)
        connection: http.client.HTTPSConnection = self.own.connection
        connection.request(method, path, None if body is None else json.dumps(body), {"Content-Type": kind})
        answer = connection.getresponse()
        text = answer.read()
        if answer.status == 404:
            return {}
        if answer.status >= 300:
            raise RuntimeError(f"{method} {path}: {answer.status} {text.decode()[:500]}")
        result: dict[str, Any] = json.loads(text)
        return result


def group(namespace: str, name: str, replicas: int) -> dict[str, object]:
    return {
        "apiVersion": "stowage.dev/v1alpha1",
        "kind": "StatefulGroup",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {
            "shards": 1,
            "replicas": replicas,
            "template": {"spec": {"containers": [{"name": "main", "image": "x"}]}},
        },
    }


def wait(what: str, done: Callable[[], bool], pause: float = 0.02) -> float:
    """Seconds until done() is true."""
    began = time.monotonic()
    while not done():
        if time.monotonic() - began > LONGEST_WAIT:
            raise RuntimeError(f"not within {LONGEST_WAIT:.0f} s: {what}")
        time.sleep(pause)
    return time.monotonic() - began


class Probe:
    """The calm namespace's group, whose members get lost."""

    def __init__(self, api: Api, replicas: int = 3) -> None:
        self.api = api
        self.names = [f"db-0-{i}" for i in range(replicas)]
        api.call("POST", GROUPS.format(CALM), group(CALM, "db", replicas))
        for name in self.names:
            wait(f"pod {name}", partial(self.has_other_than, name, ""))
            self.make_ready(name)
        wait("the group is ready", self.is_ready)

    def uid(self, name: str) -> str:
        return str(self.api.call("GET", f"{PODS.format(CALM)}/{name}").get("metadata", {}).get("uid", ""))

    def make_ready(self, name: str) -> None:
        """What the kubelet would write: there is none here."""
        conditions = [{"type": kind, "status": "True"} for kind in ("Ready", "ContainersReady")]
        status = {"status": {"phase": "Running", "conditions": conditions}}
        self.api.call("PATCH", f"{PODS.format(CALM)}/{name}/status", status, MERGE_PATCH)

    def is_ready(self) -> bool:
        status = self.api.call("GET", f"{GROUPS.format(CALM)}/db").get("status", {})
        return int(status.get("readyReplicas", 0)) == len(self.names)

    def has_other_than(self, name: str, uid: str) -> bool:
        return self.uid(name) not in ("", uid)

    def lose(self, name: str) -> float:
        """Seconds from the member's deletion until it is there again."""
        before = self.uid(name)
        self.api.call("DELETE", f"{PODS.format(CALM)}/{name}", {"gracePeriodSeconds": 0})
        seconds = wait(f"a new pod {name}", partial(self.has_other_than, name, before))
        self.make_ready(name)
        wait("the group is ready", self.is_ready)
        return seconds

    def lose_while(self, busy: Callable[[], bool]) -> list[float]:
        """One member after another until busy() is false."""
        times: list[float] = []
        for name in itertools.cycle(self.names):
            if not busy():
                return times
            times.append(self.lose(name))
        return times


@contextmanager
def cluster(operator: Path, arguments: list[str]) -> Iterator[Api]:
    with tempfile.TemporaryDirectory(prefix="stowage-bench.") as directory:
        policy = Path(directory) / "no-audit.yaml"
        policy.write_text("apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n", encoding="utf-8")
        with ControlPlane("--audit-policy", policy) as plane:
            plane.kubectl(
                "apply", "--server-side", "-f", ROOT / "lib/statefulgroup/crd/statefulgroups.stowage.dev.yaml"
            )
            api = Api(plane.kubeconfig)
            wait("the definition is served", lambda: bool(api.call("GET", "/apis/stowage.dev/v1alpha1/statefulgroups")))
            for namespace in (BUSY, CALM):
                api.call("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
            words = ["--kubeconfig", plane.control("operator-identity"), "--leader-elect=false"]
            words += ["--bind-address=127.0.0.1", "--secure-port=0", *arguments]
            with open(plane.folder / "operator.log", "wb") as log:
                process = subprocess.Popen([operator, *words], stdout=log, stderr=log)
            plane.callback(process.wait)
            plane.callback(process.terminate)
            yield api


def report(phase: str, times: list[float], whole: float) -> None:
    worst, median = max(times), statistics.median(times)
    print(
        f"{phase:8} {len(times):4} members lost: median {median:5.2f} s, worst {worst:5.2f} s; phase took {whole:.0f} s",
        flush=True,
    )


def beside(work: Callable[[int], object], count: int, writers: int) -> threading.Thread:
    """Runs work(0) to work(count - 1) while members are lost."""

    def run() -> None:
        with ThreadPoolExecutor(writers) as pool:
            list(pool.map(work, range(count)))

    thread = threading.Thread(target=run, daemon=True)
    thread.start()
    return thread


def measure(api: Api, groups: int, writers: int) -> None:
    probe = Probe(api)
    path = GROUPS.format(BUSY)
    began = time.monotonic()
    report("quiet", [probe.lose(name) for name in probe.names * 5], time.monotonic() - began)

    def behind(writer: threading.Thread, next_look: list[float]) -> bool:
        """Whether the operator has not looked at the latest change of each busy group. A list is dear: now and then."""
        if writer.is_alive() or time.monotonic() < next_look[0]:
            return True
        next_look[0] = time.monotonic() + 3
        items = api.call("GET", path)["items"]
        return any(one.get("status", {}).get("observedGeneration") != one["metadata"]["generation"] for one in items)

    def phase(name: str, change: Callable[[int], object]) -> None:
        start = time.monotonic()
        writer, next_look = beside(change, groups, writers), [0.0]
        report(name, probe.lose_while(lambda: behind(writer, next_look)), time.monotonic() - start)

    phase("created", lambda i: api.call("POST", path, group(BUSY, f"g{i}", 1)))
    change = {"spec": {"template": {"metadata": {"annotations": {"changed": "yes"}}}}}
    phase("changed", lambda i: api.call("PATCH", f"{path}/g{i}", change, MERGE_PATCH))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--groups", type=int, default=1000, help="groups of the busy namespace (default 1000)")
    parser.add_argument(
        "--writers",
        type=int,
        default=1,
        help="clients that write them at a time (default 1, as kubectl apply); more keep the API server itself busy",
    )
    parser.add_argument(
        "--operator",
        type=Path,
        default=ROOT / "build/release/cmd/operator/stowage-operator",
        help="the program to measure",
    )
    parser.add_argument("arguments", nargs="*", help="more flags of the operator, after --")
    options = parser.parse_args()
    with cluster(options.operator, options.arguments) as api:
        measure(api, options.groups, options.writers)
    return 0


if __name__ == "__main__":
    sys.exit(main())
