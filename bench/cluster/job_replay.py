"""Replays recorded lives of jobs to a scheduler, far faster than a real API server could store them.

The server answers the watch of pods, bindings and events itself, and passes every other request to a real API server.
"""

import collections
import contextlib
import http.client
import http.server
import json
import queue
import random
import re
import socket
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

RUNNING, FINISHED, PENDING = 1000, 20_000, 20
# A recorded life has one pod for each of these steps.
CREATED, BOUND, READY, SUCCEEDED = 0, 1, 5, 6
FAILED = SUCCEEDED + 1
EXPIRED = '{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Expired","code":410}'


@dataclass
class Job:
    number: int
    step: int = CREATED
    node: str = ""
    version: int = 0


def templates_of(life: list[dict[str, Any]]) -> list[str]:
    """Returns a format string for each step of a recorded life, in which the fields of a single run are open."""
    meta, owner = life[0]["metadata"], life[0]["metadata"]["ownerReferences"][0]
    open_fields = {
        meta["name"]: "pod-%(number)d",
        meta["uid"]: "%(uid)s",
        owner["uid"]: "%(run)s",
        owner["name"]: owner["name"][:-6] + "%(number)06d",
        life[BOUND]["spec"]["nodeName"]: "%(node)s",
    }
    templates = []
    for pod in life[: SUCCEEDED + 1]:
        pod["metadata"]["resourceVersion"] = "VERSION"
        text = json.dumps(pod, separators=(",", ":")).replace("%", "%%").replace("VERSION", "%(version)d")
        for recorded, field in open_fields.items():
            text = text.replace(recorded, field)
        templates.append(re.sub(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", "%(now)s", text))
    return [*templates, templates[-1].replace('"Succeeded"', '"Failed"').replace('"exitCode":0', '"exitCode":1')]


class Jobs:
    """The pods of the cluster. Only `bindings` may be used by several threads."""

    def __init__(self, lives: list[list[dict[str, Any]]]) -> None:
        self.templates = [templates_of(life) for life in lives]
        self.bindings: queue.Queue[tuple[int, str]] = queue.Queue()
        self.created = self.version = 0
        self.pending: dict[int, Job] = {}
        self.running: list[Job] = []
        self.finished: collections.deque[Job] = collections.deque()
        self.random = random.Random(1)

    def event(self, kind: str, job: Job) -> str:
        fields = {
            **vars(job),
            "uid": uuid.UUID(int=2 * job.number),
            "run": uuid.UUID(int=2 * job.number + 1),
            "now": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        }
        pod = self.templates[job.number % len(self.templates)][job.step] % fields
        return f'{{"type":"{kind}","object":{pod}}}\n'

    def change(self, kind: str, job: Job, step: int) -> str:
        self.version += 1
        job.step, job.version = step, self.version
        return self.event(kind, job)

    def listed(self) -> Iterator[str]:
        """Yields a streaming list. The scheduler's field selector excludes succeeded pods."""
        for job in (*self.running, *(job for job in self.finished if job.step == FAILED)):
            yield self.event("ADDED", job)
        meta = {"resourceVersion": str(self.version or 1), "annotations": {"k8s.io/initial-events-end": "true"}}
        yield json.dumps({"type": "BOOKMARK", "object": {"kind": "Pod", "metadata": meta}}) + "\n"

    def end_one(self) -> Iterator[str]:
        job = self.running.pop(self.random.randrange(len(self.running)))
        # The API server reports a pod that leaves the field selector as deleted, in its former state.
        yield self.change("MODIFIED", job, FAILED) if self.random.random() < 0.5 else self.change("DELETED", job, READY)
        self.finished.append(job)
        if len(self.finished) > FINISHED and (oldest := self.finished.popleft()).step == FAILED:
            yield self.change("DELETED", oldest, FAILED)

    def play(self, count: int) -> Iterator[str]:
        """Yields the watch events until `count` more jobs run or have run. Raises queue.Empty if bindings stop."""
        last = self.created + count
        while self.created < last or self.pending:
            while self.created < last and len(self.pending) < PENDING:
                self.created += 1
                job = self.pending[self.created] = Job(self.created)
                yield self.change("ADDED", job, CREATED)
            number, node = self.bindings.get(timeout=120)
            job = self.pending.pop(number)
            job.node = node
            for step in range(BOUND, READY + 1):
                yield self.change("MODIFIED", job, step)
            self.running.append(job)
            if len(self.running) > RUNNING:
                yield from self.end_one()


class Watch:
    """One open watch of pods."""

    def __init__(self, connection: socket.socket) -> None:
        self.connection, self.ended = connection, threading.Event()

    def send(self, events: Iterator[str]) -> None:
        for event in events:
            self.connection.sendall(f"{len(event):x}\r\n{event}\r\n".encode("ascii"))

    def expire(self) -> None:
        """Makes the scheduler list all pods again."""
        self.send(iter([f'{{"type":"ERROR","object":{EXPIRED}}}\n']))
        self.ended.set()


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, jobs: Jobs, connect: Callable[[], http.client.HTTPSConnection]) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.jobs, self.connect = jobs, connect
        self.watches: queue.Queue[Watch] = queue.Queue()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Server

    def begin_stream(self, status: int) -> None:
        self.close_connection = True
        self.wfile.write(
            f"HTTP/1.1 {status} \r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\nConnection: close\r\n\r\n".encode()
        )

    def pass_on(self, body: bytes) -> None:
        with contextlib.closing(self.server.connect()) as real, contextlib.suppress(OSError, http.client.HTTPException):
            real.request(
                self.command, self.path, body, {"Content-Type": self.headers["Content-Type"] or "application/json"}
            )
            answer = real.getresponse()
            self.begin_stream(answer.status)
            while piece := answer.read1():
                self.wfile.write(b"%x\r\n%s\r\n" % (len(piece), piece))
            self.wfile.write(b"0\r\n\r\n")

    def serve(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        if self.path.startswith("/api/v1/pods?") and "sendInitialEvents=true" in self.path:
            self.begin_stream(200)
            self.server.watches.put(watch := Watch(self.connection))
            watch.ended.wait()
            return
        if binding := re.search(r"/pods/pod-(\d+)/binding", self.path):
            self.server.jobs.bindings.put((int(binding[1]), json.loads(body)["target"]["name"]))
        elif "/events" not in self.path:
            self.pass_on(body)
            return
        self.wfile.write(b"HTTP/1.1 201 Created\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}")

    do_GET = do_POST = do_PATCH = serve
