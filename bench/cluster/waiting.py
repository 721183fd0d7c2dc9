#!/usr/bin/env python3
"""How long a new pod waits while thousands of pods of another namespace wait, on a real kube-apiserver and etcd.

The pods of namespace `busy` fit nowhere. Namespace `quiet` gets one pod at a time, and the time from the watch's first
word of it until the watch shows it bound is what counts:
  start   the scheduler has just become ready, and has all waiting pods before it
  leave   some placed pods of `busy` have just been deleted, which wakes those that wait
  calm    nothing else happens
Settings are environment variables:
  NODES      nodes (default 1000)
  WAITING    pods that wait (default 10000)
  KINDS      of: replicas (alike, one for each node) sizes (each larger than any node, no two alike); default: both
  ROUNDS     pods of `quiet` in each situation but the start (default 20)
  STARTS     starts of the scheduler (default 3)
  SCHEDULER  the program (default build/release/cmd/scheduler/stowage-scheduler)
"""

from __future__ import annotations

import http.client
import json
import os
import queue
import re
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from statistics import median
from typing import Any, Self

sys.path.append(str(Path(__file__).resolve().parents[2] / "tests"))
import harness

ROOT: Path = harness.ROOT
CONTROLPLANE: Path = harness.CONTROLPLANE
WRITERS = 8
LIMIT = 120.0  # seconds after which a pod counts as not bound
Json = dict[str, Any]


def tool(*args: object) -> str:
    done = subprocess.run([str(a) for a in args], check=False, capture_output=True, text=True)
    if done.returncode != 0:
        sys.exit(f"{' '.join(str(a) for a in args)}: {done.stderr.strip()}")
    return done.stdout.strip()


class Api:
    """The API server behind `kubectl proxy`: plain HTTP, one connection for each thread."""

    def __init__(self, kubectl: str, kubeconfig: str) -> None:
        self.proxy = subprocess.Popen(
            [kubectl, "--kubeconfig", kubeconfig, "proxy", "--port=0"], stdout=subprocess.PIPE, text=True
        )
        assert self.proxy.stdout is not None
        found = re.search(r":(\d+)$", self.proxy.stdout.readline().strip())
        if found is None:
            sys.exit("kubectl proxy did not start")
        self.port = int(found.group(1))
        self.connections = threading.local()

    def call(self, method: str, path: str, body: Json | None = None) -> Json:
        if not hasattr(self.connections, "one"):
            self.connections.one = http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)
        connection = self.connections.one
        connection.request(method, path, json.dumps(body) if body else None, {"Content-Type": "application/json"})
        answer = connection.getresponse()
        text = answer.read()
        if answer.status >= 300:
            raise RuntimeError(f"{method} {path}: {answer.status} {text[:300]!r}")
        return dict(json.loads(text))

    def all(self, method: str, calls: Iterable[tuple[str, Json | None]]) -> None:
        with ThreadPoolExecutor(WRITERS) as pool:
            list(pool.map(lambda call: self.call(method, call[0], call[1]), calls))

    def watch_pods(self, namespace: str, version: str) -> Iterator[Json]:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=3600)
        connection.request("GET", f"/api/v1/namespaces/{namespace}/pods?watch=1&resourceVersion={version}")
        for line in connection.getresponse():
            yield json.loads(line)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *unused: object) -> None:
        self.proxy.terminate()
        self.proxy.wait()


class QuietPods:
    """Creates a pod of namespace `quiet` and measures how long it waits for its node."""

    def __init__(self, api: Api) -> None:
        self.api = api
        self.count = 0
        self.bound: queue.Queue[tuple[str, float]] = queue.Queue()
        version = api.call("GET", "/api/v1/namespaces/quiet/pods")["metadata"]["resourceVersion"]
        threading.Thread(target=self.watch, args=(version,), daemon=True).start()

    def watch(self, version: str) -> None:
        seen: dict[str, float] = {}
        for event in self.api.watch_pods("quiet", version):
            name = event["object"]["metadata"]["name"]
            first = seen.setdefault(name, time.monotonic())
            if event["object"]["spec"].get("nodeName") and first >= 0:
                self.bound.put((name, time.monotonic() - first))
                seen[name] = -1

    def seconds(self) -> float:
        self.count += 1
        name = f"new-{self.count}"
        self.api.call("POST", "/api/v1/namespaces/quiet/pods", pod(name, {"cpu": "100m"}))
        try:
            bound, took = self.bound.get(timeout=LIMIT)
        except queue.Empty:
            sys.exit(f"{name} was not bound within {LIMIT:.0f} s")
        assert bound == name
        self.api.call("DELETE", f"/api/v1/namespaces/quiet/pods/{name}?gracePeriodSeconds=0")
        return took


def pod(name: str, requests: dict[str, str], labels: dict[str, str] | None = None, **spec: Any) -> Json:
    container = {"name": "main", "image": "none", "resources": {"requests": requests}}
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "labels": labels or {}},
        "spec": {"schedulerName": "stowage-scheduler", "containers": [container], **spec},
    }


def node(number: int) -> Json:
    name = f"node-{number}"
    allocatable = {"cpu": "8", "memory": "32Gi", "pods": "110"}
    return {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
        "status": {"capacity": allocatable, "allocatable": allocatable},
    }


def busy_pods(kind: str, nodes: int, waiting: int) -> list[Json]:
    if kind == "sizes":
        return [pod(f"size-{i}", {"cpu": f"{9000 + (i * 7919 + 5000) % waiting}m"}) for i in range(waiting)]
    away = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "one"}}}
    affinity = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [away]}}
    return [pod(f"replica-{i}", {"cpu": "100m"}, {"app": "one"}, affinity=affinity) for i in range(nodes + waiting)]


def free_port() -> int:
    with socket.socket() as any_port:
        any_port.bind(("127.0.0.1", 0))
        return int(any_port.getsockname()[1])


class Scheduler:
    """The program, ready; `with` ends it."""

    def __init__(self, kubeconfig: str, log: Path, *flags: str, program: str | None = None) -> None:
        program = program or os.environ.get("SCHEDULER", str(ROOT / "build/release/cmd/scheduler/stowage-scheduler"))
        port = free_port()
        with log.open("a", encoding="utf-8") as out:
            self.process = subprocess.Popen(
                [
                    program,
                    "--kubeconfig",
                    kubeconfig,
                    "--leader-elect=false",
                    "--bind-address",
                    "127.0.0.1",
                    "--secure-port",
                    str(port),
                    *flags,
                ],
                stdout=out,
                stderr=subprocess.STDOUT,
            )
        deadline = time.monotonic() + LIMIT
        while not self.ready(port):
            if self.process.poll() is not None or time.monotonic() > deadline:
                sys.exit(f"the scheduler did not become ready:\n{log.read_text(encoding='utf-8')[-2000:]}")
            time.sleep(0.01)

    @staticmethod
    def ready(port: int) -> bool:
        # Its certificate is made at its start, for nobody to know.
        unverified = ssl._create_unverified_context()
        connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=5, context=unverified)
        try:
            connection.request("GET", "/readyz")
            return connection.getresponse().status == 200
        except OSError:
            return False
        finally:
            connection.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *unused: object) -> None:
        self.process.terminate()
        self.process.wait()


def until(what: str, done: Callable[[], bool], limit: float = 900.0) -> None:
    deadline = time.monotonic() + limit
    while not done():
        if time.monotonic() > deadline:
            sys.exit(f"gave up waiting: {what}")
        time.sleep(1)


def busy(api: Api) -> list[Json]:
    return list(api.call("GET", "/api/v1/namespaces/busy/pods?resourceVersion=0")["items"])


def told(api: Api) -> int:
    """Pods of `busy` that are bound or have a condition that says why not."""
    return sum(1 for each in busy(api) if each["status"].get("conditions"))


def delete(api: Api, pods: list[Json]) -> None:
    # One by one: the API server gives up on a collection of this size.
    names = [each["metadata"]["name"] for each in pods]
    api.all("DELETE", [(f"/api/v1/namespaces/busy/pods/{name}?gracePeriodSeconds=0", None) for name in names])


def line(kind: str, situation: str, seconds: list[float]) -> None:
    print(
        f"| {kind} | {situation} | {len(seconds)} | {median(seconds) * 1000:.0f} | {max(seconds) * 1000:.0f} |",
        flush=True,
    )


def measure(
    kind: str, api: Api, kubeconfig: str, log: Path, nodes: int, waiting: int, rounds: int, starts: int
) -> None:
    pods = busy_pods(kind, nodes, waiting)
    api.all("POST", [("/api/v1/namespaces/busy/pods", each) for each in pods])
    quiet = QuietPods(api)
    with Scheduler(kubeconfig, log):
        until("all pods have a condition", lambda: told(api) == len(pods))
    after_start = []
    for _ in range(starts):
        with Scheduler(kubeconfig, log):
            after_start.append(quiet.seconds())
    line(kind, "start", after_start)
    with Scheduler(kubeconfig, log):
        quiet.seconds()
        time.sleep(15)  # backoffs end, so that all waiting pods are due at the next event
        leave = []
        for _ in range(rounds if kind == "replicas" else 0):
            delete(api, [each for each in busy(api) if each["spec"].get("nodeName")][:10])
            leave.append(quiet.seconds())
            time.sleep(11)
        if leave:
            line(kind, "leave", leave)
        line(kind, "calm", [quiet.seconds() for _ in range(rounds)])
    delete(api, busy(api))


def run(api: Api, kubeconfig: str, log: Path) -> None:
    env = os.environ
    nodes, waiting = int(env.get("NODES", "1000")), int(env.get("WAITING", "10000"))
    rounds, starts = int(env.get("ROUNDS", "20")), int(env.get("STARTS", "3"))
    for name in ("busy", "quiet"):
        api.call("POST", "/api/v1/namespaces", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}})
    api.all("POST", [("/api/v1/nodes", node(i)) for i in range(nodes)])
    print(
        f"{nodes} nodes, {waiting} waiting pods; from seen to bound\n\n"
        "| waiting pods | situation | pods | median ms | worst ms |\n|---|---|---|---|---|",
        flush=True,
    )
    for kind in env.get("KINDS", "replicas sizes").split():
        measure(kind, api, kubeconfig, log, nodes, waiting, rounds, starts)


def main() -> None:
    if len(sys.argv) > 1:
        sys.exit(__doc__)
    with harness.ControlPlane("--no-node-taints") as plane, Api(str(plane.kubectl_path), str(plane.kubeconfig)) as api:
        run(api, plane.control("scheduler-identity"), plane.folder / "scheduler.log")


if __name__ == "__main__":
    main()
