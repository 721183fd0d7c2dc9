"""A real API server (with controllers and simulated kubelets when asked for) that the chart is installed on, and the real programs as the
accounts that the chart makes. One per test program; everything is ended and removed by close()."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import yaml

import chart

sys.path.append(str(chart.ROOT / "tests"))
import harness

LIMIT = 120  # seconds that anything may take


def wait_for(what, condition, limit=LIMIT):
    """Looks less often than the harness does by default, because most conditions here start kubectl."""
    return harness.wait_for(what, condition, limit, interval=0.2)


def policy_options():
    """For a Cluster that serves MutatingAdmissionPolicy, which is off by default before 1.36."""
    minor = chart.minor_version()
    return () if minor >= 36 else ("--apiserver-arg", "--feature-gates=MutatingAdmissionPolicy=true",
                                   "--apiserver-arg", "--runtime-config=admissionregistration.k8s.io/v1beta1=true")


class Cluster:
    def __init__(self, *options, kubelets=False):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="stowage-chart."))
        self.helm = chart.helms()["helm"]
        self.processes = {}
        self._kubelets = kubelets
        self._dir = self.folder / "cp"
        self._plane = None
        try:
            chart.command(chart.CONTROLPLANE, "build", "all")
            self._plane = harness.ControlPlane(*options, folder=self._dir)
            self.admin = str(self._plane.kubeconfig)
            self.audit = self._dir / "audit.log"
            self.kubectl = str(self._plane.kubectl_path)
            if kubelets:
                self.k("create", "-f", "-", stdin=chart.command("python3", chart.ROOT / "demo/workload.py", "nodes").stdout)
                chart.command(chart.TOOLS, "kubelets-start", self.folder / "kubelets", self.admin, os.getpid())
        except BaseException:
            self.close()
            raise

    def close(self):
        for process in self.processes.values():
            process.terminate()
        for process in self.processes.values():
            process.wait(30)
        if self._kubelets:
            chart.command(chart.TOOLS, "kubelets-stop", self.folder / "kubelets", check=False)
        if self._plane:
            self._plane.close()
        shutil.rmtree(self.folder)

    def k(self, *words, stdin=None, check=True):
        return chart.command(self.kubectl, "--kubeconfig", self.admin, *words, stdin=stdin, check=check).stdout.strip()

    def h(self, *words, check=True):
        """helm, and not a word of warning."""
        done = chart.command(self.helm, *words, env={"KUBECONFIG": self.admin}, check=check)
        warned = re.search(r"(?i)\bwarning\b.*|.*would violate.*", done.stdout + done.stderr)
        if warned:
            raise AssertionError(f"{words}: {warned[0]}")
        return done

    def restricted_namespace(self, name):
        self.k("create", "namespace", name)
        self.k("label", "namespace", name, "pod-security.kubernetes.io/enforce=restricted",
               "pod-security.kubernetes.io/warn=restricted")

    def await_definition(self, name):
        """kubectl wait is an error of its own before the definition has conditions."""
        wait_for(f"{name} is served", lambda: self.k("wait", "--for=condition=Established", f"crd/{name}", f"--timeout={LIMIT}s", check=False))

    def as_account(self, namespace, account):
        """A kubeconfig of a service account: its file."""
        config = yaml.safe_load(pathlib.Path(self.admin).read_text())
        config["users"][0]["user"] = {"token": self.k("create", "token", account, "-n", namespace, "--duration=24h")}
        identity = self.folder / f"{namespace}.{account}.kubeconfig"
        identity.write_text(yaml.safe_dump(config))
        return identity

    def log_of(self, program):
        return self.folder / f"{program}.log"

    def run_program(self, build, program, *flags, namespace="stowage-system", account=None, name=None):
        """The real program as the account of a release."""
        name = name or program
        with open(self.log_of(name), "w") as log:
            self.processes[name] = subprocess.Popen(
                [build / f"cmd/{program}/stowage-{program}", "--kubeconfig", self.as_account(namespace, account or f"stowage-{program}"),
                 "--bind-address=127.0.0.1", "--secure-port=0", *flags], stdout=log, stderr=log)

    def end(self, name):
        process = self.processes.pop(name)
        process.terminate()
        process.wait(30)

    def run_release(self, build):
        """Both programs as the release stowage runs them."""
        self.run_scheduler(build)
        self.run_operator(build)

    def run_scheduler(self, build, release="stowage", namespace="stowage-system", name="scheduler"):
        """With the configuration of a release, whose objects' names begin with `release`, and as its account."""
        account = f"{release}-scheduler"
        config = self.folder / f"{name}.yaml"
        config.write_text(self.k("get", "configmap", account, "-n", namespace, "-o", r"jsonpath={.data.scheduler\.yaml}"))
        self.run_program(build, "scheduler", "--config", config, *self.arguments_of(account, namespace), namespace=namespace, account=account, name=name)

    def run_operator(self, build, release="stowage", namespace="stowage-system", name="operator"):
        account = f"{release}-operator"
        self.run_program(build, "operator", *self.arguments_of(account, namespace), namespace=namespace, account=account, name=name)

    def arguments_of(self, deployment, namespace):
        """Without its port and its configuration file, which differ outside of a pod."""
        shown = self.k("get", "deployment", deployment, "-n", namespace, "-o", "jsonpath={.spec.template.spec.containers[0].args}")
        return [a for a in json.loads(shown) if not a.startswith(("--secure-port", "--config="))]

    def requests(self, prefix):
        """What the audit log has of users whose names start so. A token that is not valid any more has no name."""
        events = map(json.loads, self.audit.read_text().splitlines())
        return [e for e in events if e["user"].get("username", "").startswith(prefix)]


def refusals(events):
    """For want of a right. The API server's OwnerReferencesPermissionEnforcement looks at what is defined every 30 seconds
    (apiserver pkg/server/options/admission.go, v0.36.3), and until then refuses what a group owns."""
    def refused(status):
        return status.get("code") == 403 and "cannot find RESTMapping" not in status.get("message", "")
    return [(e["user"]["username"], e["verb"], e["requestURI"]) for e in events if refused(e.get("responseStatus", {}))]
