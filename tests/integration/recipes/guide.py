"""Runs the commands of docs/guides/backups.md for one group."""

import pathlib
import re
import shutil
import tempfile

import manifests
from cluster import ROOT
from workloads import PATIENCE, Group

PAGE = ROOT / "docs/guides/backups.md"
IMAGES = {"docker.io/library/busybox:1.37": [shutil.which("sleep")]}


class Guide:
    def __init__(self, group: Group, shards: int = 1) -> None:
        """Copies the example files, and edits them as a user would: its nodes and shards, two dumps to keep, and no retries."""
        self.group = group
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="guide.", dir=group.cluster.folder))
        for path in ("backup", f"{group.system}/backup"):
            shutil.copytree(manifests.EXAMPLES / path, self.folder / "examples" / path)
        for file in self.folder.rglob("*.yaml"):
            text = file.read_text()
            for setting, value in (('SHARDS, value: "', shards), ('KEEP, value: "', 2), ("backoffLimit: ", 0)):
                text = re.sub(rf"{setting}\d+", f"{setting}{value}", text)
            text = re.sub(r"( +)restartPolicy: ", rf"\1nodeSelector: {{pool: {group.pool}}}\n\g<0>", text)
            file.write_text(text)

    def follow(self, *headings: str, outcome: str = "Complete") -> None:
        """Runs the block under each heading. Its Job must end with the condition `outcome`."""
        group = self.group
        for heading in headings:
            block = re.search(rf"^## {heading}\n.*?^```sh\n(.*?)^```", PAGE.read_text(), re.DOTALL | re.MULTILINE)[1]
            block = block.replace("=Complete --timeout=1h", f"={outcome} --timeout={PATIENCE}s")
            group.cluster.shell(block, self.folder, SYSTEM=group.system, GROUP=group.name, NS=group.namespace)
