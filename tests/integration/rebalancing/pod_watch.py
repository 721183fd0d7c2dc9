"""Follows every change of the pods of a namespace, so that tests judge moves without relying on the scheduler's reports."""
import collections
import contextlib
import dataclasses
import http.client
import json
import socket
import threading


@dataclasses.dataclass(frozen=True)
class Pod:
    name: str
    uid: str
    workload: str
    node: str
    leaving: bool
    ready: bool
    unschedulable: bool

    @classmethod
    def of(cls, pod):
        metadata = pod["metadata"]
        conditions = {each["type"]: each for each in pod["status"].get("conditions", [])}
        leaving = "deletionTimestamp" in metadata
        return cls(metadata["name"], metadata["uid"], metadata.get("labels", {}).get("app", ""), pod["spec"].get("nodeName", ""), leaving,
                   ready=not leaving and conditions.get("Ready", {}).get("status") == "True",
                   unschedulable=conditions.get("PodScheduled", {}).get("reason") == "Unschedulable")


class PodWatch:
    """Starts in an empty namespace. It owns the connection `api`."""

    def __init__(self, api, namespace):
        self.evicted = []
        self.moves = []  # an evicted pod, and the next pod of its workload that was bound
        self.unschedulable = set()  # UIDs
        self.most_unavailable = 0  # pods of one workload at a time
        self._pods = {}
        self._unreplaced = collections.defaultdict(collections.deque)
        self._ready = collections.Counter()
        self._most_ready = collections.Counter()
        self._lock = threading.Lock()
        self._line = api.line
        self._line.timeout = None
        self._line.request("GET", f"/api/v1/namespaces/{namespace}/pods?watch=1&resourceVersion=0&timeoutSeconds=86400")
        self._thread = threading.Thread(target=self._follow, args=(self._line.getresponse(),), daemon=True)
        self._thread.start()

    def close(self):
        with contextlib.suppress(OSError):
            self._line.sock.shutdown(socket.SHUT_RDWR)
        self._thread.join()
        self._line.close()

    def pods(self):
        assert self._thread.is_alive(), "the watch of pods has ended"
        with self._lock:
            return list(self._pods.values())

    def nodes(self):
        return {pod.node for pod in self.pods() if pod.node}

    def all_ready(self, count):
        return [pod.ready for pod in self.pods()] == [True] * count

    def moved_again(self):
        replacements = {new.uid for _, new in self.moves}
        return [pod for pod in self.evicted if pod.uid in replacements]

    def _follow(self, stream):
        with contextlib.suppress(OSError, ValueError, http.client.HTTPException):  # pods() reports it
            for event in map(json.loads, stream):
                pod = Pod.of(event["object"])
                with self._lock:
                    self._record(pod)
                    if event["type"] == "DELETED":
                        del self._pods[pod.uid]

    def _record(self, pod):
        before = self._pods.get(pod.uid) or dataclasses.replace(pod, node="", leaving=False, ready=False)
        self._pods[pod.uid] = pod
        workload = pod.workload
        if pod.leaving and not before.leaving:
            self.evicted.append(pod)
            self._unreplaced[workload].append(pod)
        if pod.node and not before.node and self._unreplaced[workload]:
            self.moves.append((self._unreplaced[workload].popleft(), pod))
        if pod.unschedulable:
            self.unschedulable.add(pod.uid)
        self._ready[workload] += pod.ready - before.ready
        self._most_ready[workload] = max(self._most_ready[workload], self._ready[workload])
        self.most_unavailable = max(self.most_unavailable, self._most_ready[workload] - self._ready[workload])
