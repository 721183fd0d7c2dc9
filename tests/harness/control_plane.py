"""A real etcd and kube-apiserver in a temporary folder, with the programs that a test starts beside them."""

import contextlib
import os
import pathlib
import subprocess
import tempfile

from .api import Api
from .commands import run

ROOT = pathlib.Path(__file__).resolve().parents[2]
CONTROLPLANE = ROOT / "tests/controlplane/controlplane.sh"


class ControlPlane(contextlib.ExitStack):
    """Use it as a context manager. The options are those of `controlplane.sh start`.

    If you name a `folder`, the files go there and you remove them.
    """

    def __init__(self, *options: object, folder: pathlib.Path | None = None) -> None:
        super().__init__()
        try:
            self.folder = folder or pathlib.Path(
                self.enter_context(tempfile.TemporaryDirectory(prefix="stowage-test."))
            )
            self.kubeconfig = self.folder / "admin.kubeconfig"
            self.callback(self.control, "stop")
            self.control("start", *options, "--owner-pid", os.getpid())
            self.kubectl_path = pathlib.Path(run(CONTROLPLANE, "path", "kubectl"))
            self.api = self.connect()
        except BaseException:
            self.close()
            raise

    def control(self, command: str, *words: object) -> str:
        """Runs a command of controlplane.sh, and returns its last line."""
        return run(CONTROLPLANE, command, self.folder, *words).rpartition("\n")[2]

    def connect(self) -> Api:
        """Each thread needs its own connection."""
        api = Api(self.folder)
        self.callback(api.line.close)
        return api

    def kubectl(self, *words: object) -> str:
        return run(
            self.kubectl_path, "--kubeconfig", self.kubeconfig, "--cache-dir", self.folder / "kubectl-cache", *words
        )

    def start_controllers(self, *names: str) -> None:
        run(CONTROLPLANE, "build", "kube-controller-manager")
        self.control("start-controller-manager", ",".join(f"{name}-controller" for name in names))

    def start_kube_scheduler(self) -> None:
        run(CONTROLPLANE, "build", "kube-scheduler")
        self.control("start-scheduler")

    def start_stowage(
        self, build: pathlib.Path, *flags: object, config: str = "", port: int = 0, leader_elect: bool = False
    ) -> None:
        """Starts the scheduler with its own permissions. It logs to scheduler.log."""
        words = [build / "cmd/scheduler/stowage-scheduler", "--kubeconfig", self.control("scheduler-identity"), *flags]
        words += [f"--leader-elect={str(leader_elect).lower()}", "--bind-address=127.0.0.1", f"--secure-port={port}"]
        if config:
            (self.folder / "scheduler.yaml").write_text(config)
            words += ["--config", self.folder / "scheduler.yaml"]
        with open(self.folder / "scheduler.log", "a") as log:
            self.stowage = subprocess.Popen(words, stdout=log, stderr=log)
        self.callback(self.stowage.wait, 30)
        self.callback(self.stowage.terminate)

    def kill_stowage(self) -> None:
        self.stowage.kill()
        self.stowage.wait()
