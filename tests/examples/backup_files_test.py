#!/usr/bin/env python3
"""Tests the backup manifests of the recipes, and examples/backup/archive.sh, which copies dumps to and from a claim."""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import yaml

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples"
MONDAY, TUESDAY = "20200106T020000Z.rdb", "20200107T020000Z.rdb"


def claims(file: pathlib.Path) -> list[dict]:
    return [one["metadata"] for one in yaml.safe_load_all(file.read_text()) if one["kind"] == "PersistentVolumeClaim"]


class Manifests(unittest.TestCase):
    def test_claims_stay_protected_in_the_released_files_and_are_not_in_the_new_ones(self) -> None:
        for system in ("etcd", "valkey", "postgresql", "zookeeper"):
            folder = EXAMPLES / system / "backup"
            for released, new, name in (
                ("cronjob.yaml", "schedule.yaml", f"{system}-backups"),
                ("restore.yaml", "restore-job.yaml", f"data-{system}-0-0"),
            ):
                with self.subTest(f"{system}/{released}"):
                    self.assertEqual(claims(folder / released)[0]["name"], name)
                    for annotations in (claim["annotations"] for claim in claims(folder / released)):
                        self.assertEqual(annotations["argocd.argoproj.io/sync-options"], "Prune=false,Delete=false")
                        self.assertEqual(annotations["kustomize.toolkit.fluxcd.io/prune"], "disabled")
                    self.assertEqual(claims(folder / new), [])


class Archives(unittest.TestCase):
    def call(self, command: str, files: dict[str, str], archive: bytes = b"") -> tuple[bool, bytes, dict[str, str]]:
        """Runs in a claim with these files. Returns whether it succeeded, its output, and the files afterwards."""
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            for file, text in files.items():
                (folder / file).write_text(text)
            done = subprocess.run(
                ["sh", "-ec", f'. "$0"; {command}', EXAMPLES / "backup/archive.sh"],
                cwd=folder,
                env={"PATH": os.environ["PATH"]},
                input=archive,
                capture_output=True,
                check=False,
            )
            return done.returncode == 0, done.stdout, {file.name: file.read_text() for file in folder.iterdir()}

    def test_an_archive_goes_only_into_a_claim_of_its_group(self) -> None:
        files = {".group": "shop\n", MONDAY: "orders"}
        self.assertFalse(self.call("pack db", files)[0])
        archive = self.call("pack shop", files)[1]
        for claim in ({}, files, {".group": "shop\n", TUESDAY: "more"}):
            self.assertEqual(self.call("unpack shop", claim, archive), (True, b"", claim | files))
        for group, claim in (("db", {}), ("shop", {".group": "db\n"}), ("shop", {MONDAY: "users"})):
            self.assertEqual(self.call(f"unpack {group}", claim, archive), (False, b"", claim))

    def test_an_archive_without_a_group_is_not_mixed_with_other_dumps(self) -> None:
        files, others = {MONDAY: "orders"}, {TUESDAY: "users"}
        archive = self.call("pack shop", files)[1]
        for claim in ({}, files):
            self.assertEqual(self.call("unpack db", claim, archive), (True, b"", files))
        self.assertEqual(self.call("unpack db", others, archive), (False, b"", others))

    def test_an_interrupted_upload_changes_nothing(self) -> None:
        files = {".group": "shop\n", MONDAY: "orders"}
        archive = self.call("pack shop", files | {TUESDAY: "x" * 9000})[1]
        self.assertEqual(self.call("unpack shop", files, archive[:5000]), (False, b"", files))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
