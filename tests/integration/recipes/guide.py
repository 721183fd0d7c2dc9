"""Pastes the blocks of docs/guides/backups.md for one group, into a shell that goes on after an error."""

import os
import pathlib
import re
import shlex
import shutil
import tempfile

import manifests
import yaml
from cluster import ROOT, Object
from harness.leaks import leaks
from harness.paste import Pasted, Shell
from workloads import PATIENCE, Group

PAGE = ROOT / "docs/guides/backups.md"
IMAGES = {"docker.io/library/busybox:1.37": [shutil.which("sleep")]}


def dumps(group: Group, claim: str = "") -> dict[str, bytes]:
    _, folder = group.cluster.volume(group.namespace, claim or f"{group.name}-backups")
    return {file.name: file.read_bytes() for file in folder.glob("[!.]*")}


class Neighbour(Group):
    """A second group in the namespace of `first`, with its own password or, for etcd, its own certificates."""

    def __init__(self, first: Group) -> None:
        super().__init__(first.cluster, first.system, "other", first.namespace, tls=first.system == "etcd")
        self.password = first.password[::-1]

    def objects(self) -> list[Object]:
        text = self.cluster.shell(f"examples/rename.sh {self.system} {self.namespace} {self.name}")
        objects = list(yaml.safe_load_all(text))
        objects[-1]["spec"]["shards"] = 1
        return objects

    def set_secret(self, keys: dict[str, str]) -> None:
        secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": self.name}, "stringData": keys}
        self.cluster.apply(self.namespace, [secret])


class Guide:
    def __init__(self, group: Group, shards: int = 1) -> None:
        """Copies the example files, and edits them as a user would: its nodes and shards, two dumps to keep, and no retries."""
        self.group, cluster = group, group.cluster
        self.home = pathlib.Path(tempfile.mkdtemp(prefix="guide.", dir=cluster.folder))
        self.folder = self.home / "clone"
        for path in ("backup", "etcd-tls/backup", f"{group.system}/backup"):
            shutil.copytree(manifests.EXAMPLES / path, self.folder / "examples" / path)
        for file in self.folder.rglob("*.yaml"):
            text = file.read_text()
            for setting, value in (('SHARDS, value: "', shards), ('KEEP, value: "', 2), ("backoffLimit: ", 0)):
                text = re.sub(rf"{setting}\d+", f"{setting}{value}", text)
            text = re.sub(r"( +)restartPolicy: ", rf"\1nodeSelector: {{pool: {group.pool}}}\n\g<0>", text)
            file.write_text(text)
        environment = (
            os.environ
            | cluster.environment()
            | {"HOME": str(self.home), "KUBECACHEDIR": str(cluster.folder / "kubectl-cache")}
        )
        self.shell = cluster.stack.enter_context(Shell(environment, self.folder))
        self.set(SYSTEM=group.system, GROUP=group.name, NS=group.namespace)

    def set(self, **variables: object) -> None:
        self.shell.run(" ".join(f"{name}={shlex.quote(str(value))}" for name, value in variables.items()))

    def archive(self) -> pathlib.Path:
        return pathlib.Path(self.shell.run('echo "$ARCHIVE"').strip())

    def paste(self, heading: str, options: str = "") -> Pasted:
        """`options` follow the group's name, as the page describes."""
        block = re.search(rf"^## {heading}\n.*?^```sh\n(.*?)^```", PAGE.read_text(), re.DOTALL | re.MULTILINE)[1]
        pasted = self.shell.paste(block.replace('"$GROUP"', f'"$GROUP" {options}'), limit=PATIENCE)
        if found := leaks([self.group.password], self.group.cluster.plane / "audit.log", self.home):
            raise AssertionError(found)
        return pasted

    def follow(self, *headings: str, options: str = "") -> str:
        """Returns the output of the last block."""
        for heading in headings:
            if (pasted := self.paste(heading, options)).failures:
                raise AssertionError(f"{heading}: {pasted.failures}\n{pasted.output}")
        return pasted.output

    def refuse(self, heading: str, reason: str, options: str = "") -> None:
        """The block must fail. The simulated nodes serve no logs, so the reason may also be in the log of a pod."""
        pasted = self.paste(heading, options)
        if not pasted.failures or reason not in pasted.output + self.group.cluster.logs(self.group.namespace):
            raise AssertionError(f'{heading} has not failed with "{reason}":\n{pasted.output}')
