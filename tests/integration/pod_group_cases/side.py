"""One scheduler on an API server that serves PodGroups, with the objects that all cases share."""

import contextlib
import http.client
import json
import re
import socket
import ssl
import subprocess

from harness import CONTROLPLANE, ControlPlane, run, wait_for

SCHEDULERS = ("kube-scheduler", "stowage")
GATES = "--feature-gates=GenericWorkload=true"
TOPOLOGY_GATES = GATES + ",TopologyAwareWorkloadScheduling=true"
PROFILE = "tested"
HOSTNAME = "kubernetes.io/hostname"
DRIVER = "example.test"
RACKS = {"a1": "a", "a2": "a", "b1": "b", "b2": "b", "x": None}  # by node
CORES = 4  # of each node
PRIORITIES = {"mid": 500, "high": 1000}


def kubernetes_minor():
    return int(re.search(r"v1\.(\d+)", run(CONTROLPLANE, "describe"))[1])


class Side:
    def __init__(self, scheduler, build, cleanup):
        self.is_stowage = scheduler == "stowage"
        # Stowage behaves like kube-scheduler 1.37 on every version of Kubernetes.
        self.is_kube_138 = not self.is_stowage and kubernetes_minor() >= 38
        options = (
            "--apiserver-arg",
            TOPOLOGY_GATES,
            "--apiserver-arg",
            "--runtime-config=scheduling.k8s.io/v1beta1=true",
        )
        plane = cleanup.enter_context(ControlPlane("--no-node-taints", *options))
        self.folder, self.api, self.kubectl = plane.folder, plane.api, plane.kubectl
        self._create_shared_objects()
        self.kubectl("create", "serviceaccount", "reader")
        self.kubectl(
            "create",
            "clusterrolebinding",
            "reader",
            "--clusterrole=system:monitoring",
            "--serviceaccount=default:reader",
        )
        self._token = self.kubectl("create", "token", "reader")
        self._build = build
        self._running = cleanup.enter_context(contextlib.ExitStack())
        self._start_scheduler(GATES)

    def set_gates(self, gates):
        """Restarts kube-scheduler. Stowage needs no gates."""
        if not self.is_stowage:
            self._running.close()
            self._start_scheduler(gates)

    def metric(self, name, *labels):
        """The sum of the scheduler's series that have one of these labels."""
        lines = wait_for("the scheduler's metrics", lambda: self._page("/metrics")).splitlines()
        return sum(
            float(line.split()[-1])
            for line in lines
            if line.startswith(name + "{") and any(label in line for label in labels)
        )

    def _create_shared_objects(self):
        """They exist before the scheduler starts, so that no case depends on the order of its watches."""
        room = {"cpu": str(CORES), "memory": "16Gi", "pods": "110"}
        for name, rack in RACKS.items():
            labels = {HOSTNAME: name} | ({"rack": rack} if rack else {})
            self.api.must(
                "POST",
                "/api/v1/nodes",
                {"metadata": {"name": name, "labels": labels}, "status": {"allocatable": room, "capacity": room}},
            )
            self.api.must(
                "POST",
                "/apis/storage.k8s.io/v1/csinodes",
                {
                    "metadata": {"name": name},
                    "spec": {"drivers": [{"name": DRIVER, "nodeID": name, "allocatable": {"count": 1}}]},
                },
            )
        for name, value in PRIORITIES.items():
            self.api.must(
                "POST", "/apis/scheduling.k8s.io/v1/priorityclasses", {"metadata": {"name": name}, "value": value}
            )
        for name, provisioner in (("local", "kubernetes.io/no-provisioner"), ("provisioned", DRIVER)):
            self.api.must(
                "POST",
                "/apis/storage.k8s.io/v1/storageclasses",
                {"metadata": {"name": name}, "provisioner": provisioner, "volumeBindingMode": "WaitForFirstConsumer"},
            )

    def _start_scheduler(self, gates):
        if self.is_stowage:
            identity = run(CONTROLPLANE, "scheduler-identity", self.folder)
            command = [self._build / "cmd/scheduler/stowage-scheduler"]
        else:
            run(CONTROLPLANE, "build", "kube-scheduler")
            identity = run(CONTROLPLANE, "identity", self.folder, "system:kube-scheduler")
            command = [
                run(CONTROLPLANE, "path", "kube-scheduler"),
                gates,
                f"--authentication-kubeconfig={identity}",
                f"--authorization-kubeconfig={identity}",
            ]
        config = self.folder / "scheduler.json"
        config.write_text(
            json.dumps(
                {
                    "apiVersion": "kubescheduler.config.k8s.io/v1",
                    "kind": "KubeSchedulerConfiguration",
                    "leaderElection": {"leaderElect": False},
                    "clientConnection": {"kubeconfig": identity, "qps": -1},
                    "podInitialBackoffSeconds": 1,
                    "podMaxBackoffSeconds": 1,
                    "profiles": [{"schedulerName": PROFILE, "plugins": {}}],
                }
            )
        )
        with socket.create_server(("127.0.0.1", 0)) as free:
            self._port = free.getsockname()[1]
        log = self.folder / "scheduler.log"
        with log.open("w") as out:
            process = subprocess.Popen(
                [*command, "--config", config, "--bind-address=127.0.0.1", f"--secure-port={self._port}"],
                stdout=out,
                stderr=out,
            )
        self._running.callback(process.wait)
        self._running.callback(process.kill)
        wait_for("the scheduler is ready", lambda: process.poll() is not None or self._page("/readyz"))
        assert process.poll() is None, log.read_text()

    def _page(self, path):
        # Both schedulers sign their own certificate.
        line = http.client.HTTPSConnection(
            "127.0.0.1", self._port, timeout=60, context=ssl._create_unverified_context()
        )
        with contextlib.closing(line), contextlib.suppress(ConnectionError):
            line.request("GET", path, headers={"Authorization": f"Bearer {self._token}"})
            answer = line.getresponse()
            return answer.read().decode() if answer.status == 200 else None
