"""A reader who pastes the blocks of the examples' pages into one shell, in a clone of the repository."""

import base64
import contextlib
import json
import os
import pathlib
import re
import shutil
import tempfile

from api_server import ROOT
from cluster import Cluster, Object
from harness.leaks import leaks
from harness.paste import Pasted, Shell
from workloads import PATIENCE

ETCD_PAGE = ROOT / "examples/etcd/README.md"
ETCD_TLS_PAGE = ROOT / "examples/etcd-tls/README.md"
LOG_PAGE = ROOT / "examples/primary-replica/README.md"
POSTGRESQL_PAGE = ROOT / "examples/postgresql/README.md"
VALKEY_PAGE = ROOT / "examples/valkey/README.md"
VALKEY_CLUSTER_PAGE = ROOT / "examples/valkey-cluster/README.md"
ZOOKEEPER_PAGE = ROOT / "examples/zookeeper/README.md"
START = ""  # Stands for the text before the first heading.
KINDS = (
    "configmaps,secrets,serviceaccounts,roles,rolebindings,networkpolicies,persistentvolumeclaims,pods,services,"
    "deployments,statefulsets,statefulgroups"
)
# The arguments of kubectl exec reach the audit log of a real cluster, and those of any command are visible on the reader's machine.
KUBECTL = """#!/bin/sh
echo "$*" >> {calls}
[ -z "$FAILING" ] || case "$*" in *"$FAILING"*) exit 1 ;; esac
exec {kubectl} "$@"
"""


def blocks(page: pathlib.Path, heading: str) -> list[str]:
    """The blocks of a section that are marked as run here."""
    sections = re.split(r"^## (.*)\n", page.read_text(), flags=re.MULTILINE)
    text = dict(zip([START, *sections[1::2]], sections[::2], strict=True))[heading]
    return re.findall(r"recipes/pages.py -->\n```sh\n(.*?)^```", text, re.DOTALL | re.MULTILINE)


class Reader(contextlib.ExitStack):
    """After each block, no password or key of any Secret may be where others can read it."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self.cluster = cluster
        self.secrets: set[str] = set()
        self.home = pathlib.Path(tempfile.mkdtemp(prefix="reader.", dir=cluster.folder))
        self.clone, self.temporary, programs = (self.home / name for name in ("clone", "tmp", "bin"))
        shutil.copytree(ROOT / "examples", self.clone / "examples")
        group = self.clone / "examples/etcd/group.yaml"
        group.write_text(group.read_text().replace("  shards: 3\n", "  shards: 1\n"))
        self.files = set(self.clone.rglob("*"))
        self.temporary.mkdir()
        programs.mkdir()
        (programs / "kubectl").write_text(
            KUBECTL.format(calls=self.temporary / "calls", kubectl=cluster.folder / "bin/kubectl")
        )
        (programs / "kubectl").chmod(0o755)
        environment = os.environ | cluster.environment() | {"TMPDIR": str(self.temporary)}
        environment["PATH"] = f"{programs}:{environment['PATH']}"
        self.shell = self.enter_context(Shell(environment, self.clone))

    def follow(self, page: pathlib.Path, heading: str, number: int = 0, **variables: str) -> str:
        """Every command must succeed. Returns the output."""
        self.set(FAILING="", **variables)
        output = self.shell.run(blocks(page, heading)[number], limit=3 * PATIENCE)
        self.check(output)
        return output

    def stumble(self, page: pathlib.Path, heading: str, failing: str = "", number: int = 0, **variables: str) -> Pasted:
        """Each call of kubectl with the text `failing` fails, also inside a script. The shell goes on."""
        self.set(FAILING=failing, **variables)
        pasted = self.shell.paste(blocks(page, heading)[number], limit=3 * PATIENCE)
        assert pasted.failures, f"nothing has failed:\n{pasted.output}"
        self.check(pasted.output)
        return pasted

    def set(self, **variables: str) -> None:
        for name, value in variables.items():
            quoted = value.replace("'", r"'\''")
            self.shell.run(f"export {name}='{quoted}'")

    def check(self, output: str) -> None:
        for secret in self.cluster.get("/api/v1/secrets")["items"]:
            for key, value in secret.get("data", {}).items():
                text = base64.b64decode(value).decode()
                self.secrets.update([text] if "password" in key else re.findall(r"BEGIN.*PRIVATE KEY-+\n(.*)", text))
        (self.temporary / "output").write_text(output)
        found = leaks(self.secrets, self.cluster.plane / "audit.log", self.clone, self.temporary)
        assert not found, found
        left = {*self.clone.rglob("*"), *self.temporary.iterdir()} - self.files
        assert {file.name for file in left} <= {"calls", "output"}, left


def state(cluster: Cluster, namespace: str, prefix: str = "") -> dict[str, Object]:
    """The identity and content of the objects whose names start with the prefix, without what changes by itself."""
    items = json.loads(cluster.kubectl("get", KINDS, "--namespace", namespace, "-o", "json"))["items"]
    return {
        f"{item['kind']}/{item['metadata']['name']}": {
            "uid": item["metadata"]["uid"],
            "deleted": "deletionTimestamp" in item["metadata"],
            **{key: item.get(key) for key in ("data", "rules", "subjects")},
            # The selector of a leader's Service follows the leader.
            "spec": None if item["kind"] == "Service" else item.get("spec"),
        }
        for item in items
        if item["metadata"]["name"].removeprefix("data-").startswith(prefix)
    }
