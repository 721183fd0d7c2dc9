#!/usr/bin/env python3
"""Runs the commands of the pages on a real kube-apiserver with kube-controller-manager, kube-scheduler and 20 simulated nodes.

A block of commands (```sh) under <!-- run --> is pasted as it stands, the blocks of a page into one shell, the pages of PAGES one after
another. No command may fail, change the reader's own objects (bystanders.py) or leak a password. A block that deletes or overwrites
something is first pasted with its first command failing, and must then delete nothing; blocks_test.py lets the other commands fail.
The lines of a text block under <!-- output --> must be in what the block before it prints, in that order; `...` stands
for anything. A block that only reads is read again until it prints them, since events and status come a moment later. What is different from a reader's cluster: simulated kubelets do not run the processes of pods. So after `helm install` the
programs are started here, with the accounts, the configuration and the arguments of the release; the configuration follows its
ConfigMap as a kubelet's volume does; and their ports 10259 and 8443 are free ones. The rebalancer's waits are shortened.

tests/docs/run.py [--show] [BUILD_DIR [PAGE...]]     needs stowage-scheduler, stowage-operator and kubectl-stowage in it
  --show   what each block prints
"""
import base64
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time

import yaml

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path[:0] = [str(ROOT / "scripts/lint"), str(ROOT / "tests")]
import docs  # noqa: E402
from bystanders import Bystanders  # noqa: E402
from harness import ControlPlane, free_port, policy_options, wait_for  # noqa: E402
from harness.leaks import leaks  # noqa: E402
from harness.paste import Shell  # noqa: E402
from harness.webhook import Webhook  # noqa: E402
from losses import destructive  # noqa: E402

SHOW = "--show" in sys.argv
ARGUMENTS = [a for a in sys.argv[1:] if a != "--show"] if __name__ == "__main__" else []
BUILD = pathlib.Path(ARGUMENTS[0] if ARGUMENTS else "build/dev").resolve()
PAGES = ("docs/guides/explain.md", "docs/start/quick-start.md", "docs/guides/savings.md", "docs/guides/operations.md", "docs/guides/placement.md", "docs/guides/migration.md",
         "docs/guides/steering.md", "docs/guides/statefulgroup.md", "docs/reference/configuration.md", "docs/reference/versions.md", "docs/guides/jobs.md")
LIMIT = 300  # seconds that one block may take
NAMESPACE = "stowage-system"


class ReaderCluster(ControlPlane):
    """The control plane, its nodes, and the programs of the release once there is one. close() keeps the folder, for its logs."""

    def __init__(self, build):
        super().__init__("--with-controller-manager", "--with-scheduler", *policy_options(),
                         folder=pathlib.Path(tempfile.mkdtemp(prefix="stowage-docs.")))
        self.build = build
        self.bin = self.folder / "bin"
        self.home = self.folder / "home"  # It stands for the reader's home, clone and /tmp.
        self.ports = {name: free_port() for name in ("10259", "8443")}
        self.follower = None
        self.webhook = None
        self.webhook_port = None
        self.closing = threading.Event()
        self.callback(self.end_programs)
        self.bin.mkdir()
        self.home.mkdir()
        for name in ("charts", "examples"):
            (self.home / name).symlink_to(ROOT / name)
        for path in (self.kubectl_path, self.helm, build / "cmd/scheduler/stowage-scheduler", build / "cmd/operator/stowage-operator",
                     build / "cmd/kubectl-stowage/kubectl-stowage"):
            (self.bin / pathlib.Path(path).name.split("-v")[0]).symlink_to(path)
        self.start_kubelets(demo_nodes=True)
        self.k("wait", "--for=condition=Ready", "node", "--all", "--timeout=60s")
        self.k("wait", "--for=create", "serviceaccount/default", "--timeout=60s")
        self.make_volumes()

    def make_volumes(self):
        """Two storage classes, and volumes for the claims of the pages; the real binder binds them. Nobody reuses a volume."""
        provisioner = {"provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "Immediate"}
        default = {"storageclass.kubernetes.io/is-default-class": "true"}
        items = [{"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass",
                  "metadata": {"name": "standard", "annotations": default}, **provisioner},
                 {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "fast"}, **provisioner}]
        for i, storage_class in enumerate(["standard"] * 9 + ["fast"] * 3):
            items.append({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"volume-{i}"},
                          "spec": {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"],
                                   "storageClassName": storage_class, "hostPath": {"path": f"/tmp/volume-{i}"}}})
        self.k("create", "-f", "-", stdin=yaml.safe_dump_all(items))

    def environment(self):
        return {**os.environ, "KUBECONFIG": str(self.kubeconfig), "TMPDIR": str(self.folder), "PATH": f"{self.bin}:{os.environ['PATH']}"}

    def shell(self):
        return Shell({**self.environment(), "HOME": str(self.home), "TMPDIR": str(self.home)}, self.home)

    def with_ports(self, lines):
        text = "\n".join(lines)
        for port, free in self.ports.items():
            text = text.replace(f"127.0.0.1:{port}", f"127.0.0.1:{free}")
        return text

    def passwords(self):
        encoded = self.k("get", "secrets", "-A", "-o", "jsonpath={.items[*].data.password}")
        return {base64.b64decode(word).decode() for word in encoded.split()}

    def start_release(self):
        """What the kubelets would do for the pods of both Deployments."""
        self.end_programs()  # An earlier page may have installed the release, and its programs use the same ports.
        self.shorten_waits()
        config = self.mount_config(self.release_config())
        self.closing.clear()
        self.follower = threading.Thread(target=self.keep_following, args=(config,), daemon=True)
        self.follower.start()
        for program, port in (("scheduler", "10259"), ("operator", "8443")):
            args = self.arguments_of(f"stowage-{program}")
            serves_webhook = any(a.startswith("--eviction-webhook") for a in args)
            args = [a for a in args if not a.startswith("--eviction-webhook")]
            if serves_webhook:
                self.webhook, self.webhook_port = Webhook(self.api, self.folder), free_port()
                self.webhook.point_at(self.webhook_port)
                args += self.webhook.flags(self.webhook_port)
            if program == "scheduler":
                args += ["--config", config]
            self.run_program(self.build, program, *args, f"--secure-port={self.ports[port]}")
        # A page's next command may be `check`, which fails while a program has no leader.
        for program in ("scheduler", "operator"):
            holder = ("get", "lease", f"stowage-{program}", "-n", NAMESPACE, "-o", "jsonpath={.spec.holderIdentity}")
            wait_for(f"the {program} has a leader", lambda holder=holder: self.k(*holder, check=False))

    def adapt_upgraded_release(self):
        """Helm has restored the ConfigMap and the webhook's address."""
        self.shorten_waits()
        if self.webhook:
            self.webhook.point_at(self.webhook_port)

    def shorten_waits(self):
        """A reader waits an hour until the example's pods may move, and ten minutes for a plan."""
        config_map = ("configmap", "stowage-scheduler", "-n", NAMESPACE)
        config = yaml.safe_load(self.release_config())
        if "mode" in config.get("rebalancing", {}):
            config["rebalancing"] |= {"minPodAge": "0s", "interval": "2s"}
            self.k("patch", *config_map, "-p", json.dumps({"data": {"scheduler.yaml": yaml.safe_dump(config)}}))

    def keep_following(self, file):
        while not self.closing.wait(0.3):
            try:
                if (text := self.release_config()) != file.read_text():
                    self.mount_config(text)
            except AssertionError:
                pass  # the release may be gone

    def end_programs(self):
        self.closing.set()
        if self.follower:
            self.follower.join()
        for name in self.processes:
            self.assert_running(name)
        self.end_all()


def missing(wanted, printed):
    """The first of the wanted lines that is not among the printed ones, after those before it."""
    have = iter(" ".join(line.split()) for line in printed.splitlines())
    for line in wanted:
        pattern = ".*".join(re.escape(part) for part in " ".join(line.split()).split("..."))
        if line.strip() and not any(re.fullmatch(pattern, other) for other in have):
            return line
    return None


def only_reads(lines):
    reads = r"(kubectl (get|events|describe|run .*--dry-run=server|stowage (status|history|rebalance))|curl (?!.*-X)) ?"
    return all(re.match(reads, line) and "$(" not in line for line in docs.commands(lines))


def printed_in_time(shell, block, wanted, printed):
    """What is missing of the wanted lines; a block that only reads is run again for a while."""
    end = time.monotonic() + 60
    while True:
        line = missing(wanted, printed)
        if line is None or not only_reads(block) or time.monotonic() > end:
            return line, printed
        time.sleep(0.5)  # between two looks
        printed = shell.run("\n".join(block))


def too_wide(shell, block):
    """The lines that a terminal of 80 columns would wrap, of a block that only asks the plugin. Commands to copy may be longer."""
    if not all(re.match("kubectl stowage (status|history|rebalance|explain|simulate|check)", line) for line in docs.commands(block)):
        return []
    printed = shell.run("\n".join(["(export COLUMNS=80", *block, ")"]))
    return [line for line in printed.splitlines() if len(line) > 80 and not re.match(r"[ >-]*(kubectl|helm) (?!stowage:)", line)]


def paste_with_failure(shell, block):
    """Lets the first command of a block fail, if a later one deletes or overwrites something."""
    first, *later = docs.commands(block)
    program = re.search(r"\b(kubectl|helm) [a-z]+", first)
    if program and not first.endswith("||") and any(destructive(line) for line in later):
        ran = shell.paste("\n".join(block), fail=program[0], limit=LIMIT).commands
        if harm := [line for line in ran if destructive(line) and program[0] not in line]:
            raise AssertionError(f"after `{program[0]}` had failed, the block went on with {harm}")


def follow_release(cluster, bystanders, block):
    """Does what the kubelets would do after the block's helm commands."""
    lines = [line.strip() for line in block]
    if any(re.match("helm (install|upgrade --install) stowage ", line) for line in lines):
        cluster.start_release()
        bystanders.add_groups()
    elif any(re.match(r"helm upgrade stowage .*rebalancing\.mode=", line) for line in lines):
        cluster.adapt_upgraded_release()
    if any(line.startswith("helm uninstall stowage ") for line in lines):
        cluster.end_programs()


def run_page(cluster, bystanders, name):
    """How many blocks were run."""
    count, block, printed, passwords = 0, [], "", set()
    with cluster.shell() as shell:
        try:
            for number, language, above, lines in docs.Page(ROOT / name).blocks:
                if language == "sh" and above == "<!-- run -->":
                    began = time.monotonic()
                    block = cluster.with_ports(lines).splitlines()
                    paste_with_failure(shell, block)
                    printed = shell.run("\n".join(block), limit=LIMIT)
                    print(f"{name}:{number}: {time.monotonic() - began:.1f} s", flush=True)
                    if SHOW:
                        print(printed)
                    if wide := too_wide(shell, block):
                        raise AssertionError(f"wider than 80 columns: {wide}")
                    passwords |= cluster.passwords()
                    if harm := bystanders.changes() + leaks(passwords, pathlib.Path(os.devnull), cluster.home):
                        raise AssertionError("\n".join(harm))
                    count += 1
                    follow_release(cluster, bystanders, block)
                elif above == "<!-- output -->":
                    line, printed = printed_in_time(shell, block, lines, printed)
                    if line is not None:
                        raise AssertionError(f"not printed: {line}\n--- what was printed:\n{printed}")
        except AssertionError as fault:
            raise SystemExit(f"{name}:{number}: {fault}") from None
    if harm := bystanders.changes() + leaks(passwords, cluster.audit):
        raise SystemExit("\n".join([f"{name}:", *harm]))
    return count


def check_yaml(cluster):
    """Whole objects in ```yaml blocks of all pages: the API server takes them strictly (a dry run), or the scheduler its
    configuration. How many there were."""
    count = 0
    for page in docs.pages_of(ROOT).values():
        for number, language, above, lines in page.blocks:
            if language != "yaml" or above.startswith(("<!-- run by ", "<!-- not run: ")):  # these need APIs that this cluster lacks
                continue
            for item in yaml.safe_load_all("\n".join(lines)):
                if not isinstance(item, dict) or not {"apiVersion", "kind"} <= set(item):
                    continue
                place = f"{page.path.relative_to(ROOT)}:{number}"
                fault = (refusal_of_scheduler if item["kind"] == "KubeSchedulerConfiguration" else refusal_of_server)(cluster, item)
                if fault:
                    raise SystemExit(f"{place}: {fault}")
                count += 1
    return count


def refusal_of_server(cluster, item):
    item.setdefault("metadata", {}).setdefault("namespace", "kube-public")  # The bystanders have taken the names in default.
    done = subprocess.run([cluster.bin / "kubectl", "--kubeconfig", cluster.kubeconfig, "create", "--dry-run=server", "--validate=strict",
                           "-f", "-"], input=yaml.safe_dump(item), capture_output=True, text=True, check=False)
    return (done.stderr or "refused") if done.returncode else ""


def refusal_of_scheduler(cluster, item):
    """The configuration is read before the kubeconfig, which is not there: nothing is started."""
    file = cluster.folder / "example.yaml"
    file.write_text(yaml.safe_dump(item))
    done = subprocess.run([cluster.bin / "stowage-scheduler", "--config", file, "--kubeconfig", "/nonexistent"],
                          capture_output=True, text=True, check=False)
    return "" if "/nonexistent" in done.stderr else done.stderr


def main():
    cluster = ReaderCluster(BUILD)
    try:
        pages = ARGUMENTS[1:] or PAGES
        bystanders = Bystanders(cluster.k)
        count = sum(run_page(cluster, bystanders, page) for page in pages)
        if not count:
            raise SystemExit("no page has a block to run")
        objects = check_yaml(cluster) if pages is PAGES else 0
    except (AssertionError, SystemExit):
        print(f"logs: {cluster.folder}", file=sys.stderr)
        cluster.close()
        raise
    cluster.close()
    shutil.rmtree(cluster.folder)
    print(f"{count} blocks of {len(pages)} pages ran, and printed what they say; {objects} objects in YAML were taken")


if __name__ == "__main__":
    main()
