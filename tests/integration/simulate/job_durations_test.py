#!/usr/bin/env python3
"""The scheduler learns the durations of jobs from a real API server, also as a standby, and `explain` shows them.

tests/integration/simulate/job_durations_test.py BUILD [unittest's arguments]
"""

import itertools
import pathlib
import sys
import time
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from harness import MERGE
from simulate_world import BUILD, NODES, PODS, World, node, pod

LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"


class JobDurations(World):
    numbers = itertools.count()

    def job(self, name, **spec):
        """Returns a pod of GitLab Runner, whose name says nothing about its job."""
        runner = pod(f"runner-{next(self.numbers)}", "1", "4Gi", restartPolicy="Never", **spec)
        runner["metadata"]["annotations"] = {"job.runner.gitlab.com/name": name}
        return runner

    def start(self, name, on, minutes_ago=0):
        path = f"{PODS}/{self.api.must('POST', PODS, self.job(name, nodeName=on))['metadata']['name']}"
        since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 60 * minutes_ago))
        scheduled = {"type": "PodScheduled", "status": "True", "lastTransitionTime": since}
        self.api.must("PATCH", f"{path}/status", {"status": {"phase": "Running", "conditions": [scheduled]}}, MERGE)
        return path

    def test_a_standby_learns_from_jobs_that_end_but_not_from_evictions(self):
        lease = {"holderIdentity": "other", "leaseDurationSeconds": 3600, "renewTime": "2100-01-01T00:00:00.000000Z"}
        self.api.must("POST", LEASES, {"metadata": {"name": "stowage-scheduler"}, "spec": lease})
        self.plane.kill_stowage()
        self.plane.start_stowage(BUILD, *self.tls_flags, port=self.port, leader_elect=True)
        rules = ({"nonResourceURLs": ["/debug/snapshot", "/explain"], "verbs": ["get"]},)
        rules += ({"apiGroups": [""], "resources": ["pods", "nodes"], "verbs": ["get", "list"]},)
        token = self.token("viewer", *rules)
        for name in ("brief", "long"):
            self.api.must("POST", NODES, node(name, 8, 32))
        self.assertEqual(self.get("/debug/snapshot", token)[0], 200)

        for name, minutes in (("lint", 2), ("compile-the-secret", 60)):
            for phase in ("Succeeded", "Failed"):
                self.api.must(
                    "PATCH", self.start(name, "long", minutes) + "/status", {"status": {"phase": phase}}, MERGE
                )
            self.api.must("DELETE", self.start(name, "long", minutes))
        snapshot = self.folder / "snapshot.json"
        evicted = self.start("lint", "long", 500)
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": evicted.rpartition("/")[2]}}
        self.api.must("POST", f"{evicted}/eviction", eviction)
        for name, on in (("lint", "brief"),) * 3 + (("compile-the-secret", "long"),):
            self.start(name, on)

        self.api.must("PATCH", f"{LEASES}/stowage-scheduler", {"spec": {"holderIdentity": ""}}, MERGE)
        long_job, short_job = self.job("compile-the-secret"), self.job("lint")
        self.assertEqual(list(self.create_and_await([long_job]).values()), ["long"])
        self.create_and_await([short_job])
        for each in self.pods():
            if each["status"]["phase"] == "Pending":
                path = f"{PODS}/{each['metadata']['name']}/status"
                self.api.must("PATCH", path, {"status": {"phase": "Running"}}, MERGE)

        snapshot.write_text(self.get("/debug/snapshot", token)[1])
        self.assertNotIn("secret", snapshot.read_text().splitlines()[1])
        ask = ("--scheduler-url", f"https://127.0.0.1:{self.port}", "--scheduler-ca", self.certificate)
        for source in (ask, ("--from", snapshot)):
            for job, duration in ((long_job, "[56][0-9]m"), (short_job, "2m")):
                answer = self.plugin("explain", job["metadata"]["name"], *source, token=token)
                self.assertRegex(" ".join(answer.stdout.split()), f"run for about {duration}, from 3 recent runs")
        answer = self.plugin("explain", long_job["metadata"]["name"])
        self.assertIn("duration is unknown", " ".join(answer.stdout.split()))


if __name__ == "__main__":
    unittest.main()
