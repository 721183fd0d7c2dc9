#!/usr/bin/env python3
"""Runs the backup and restore scripts of examples/postgresql against a real PostgreSQL, without a cluster."""

import contextlib
import gzip
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(1, str(ROOT / "tests/tools"))
import databases

# PostgreSQL refuses to run as root.
AS_USER = [] if os.geteuid() else ["unshare", "--map-user=65534", "--map-group=65534"]
ROWS = ["CREATE ROLE postgres;", "SELECT pg_catalog.set_config('search_path', '', false);"]
SCHEMA = rf"""
CREATE ROLE app;
CREATE DATABASE archive;
ALTER DATABASE archive SET default_transaction_read_only = on;
CREATE DATABASE closed ALLOW_CONNECTIONS false;
CREATE TABLE lines AS VALUES ($${ROWS[0]}$$), ($${ROWS[1]}$$);
CREATE FUNCTION one() RETURNS int LANGUAGE sql AS 'SELECT 1';
CREATE FUNCTION unqualified() RETURNS int LANGUAGE sql AS 'SELECT one()';
CREATE TABLE checked (number int CHECK (number = unqualified()));
INSERT INTO checked VALUES (1);
ALTER DATABASE postgres SET role = app;
"""


class Dumps(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for script in [ROOT / "examples/backup/dumps.sh", *ROOT.glob("examples/postgresql/src/backup/*.sh")]:
            shutil.copy(script, self.folder)
        self.variables = dict.fromkeys(("PGHOST", "BACKUP_DIR", "DATA_DIR"), str(self.folder))
        self.variables |= {"PGUSER": "postgres", "KEEP": "1"}
        self.variables["PATH"] = f"{databases.provide('postgresql')}/bin:{os.environ['PATH']}"

    def shell(self, command: str, fails: bool = False, text: str = "") -> str:
        words = [*AS_USER, "sh", "-c", f"{command} 2>&1"]
        done = subprocess.run(
            words, env=self.variables, cwd=self.folder, input=text, text=True, capture_output=True, check=False
        )
        self.assertEqual(done.returncode != 0, fails, done.stdout + done.stderr)
        return done.stdout

    @contextlib.contextmanager
    def serving(self) -> Iterator[None]:
        """Deletes the data afterwards."""
        self.shell("pg_ctl start -D pgdata -l log -o \"-k $PGHOST -h ''\"")
        try:
            yield
        finally:
            self.shell("pg_ctl stop -D pgdata -m immediate && rm -r pgdata")

    def rows(self, table: str) -> list[str]:
        return self.shell("psql -XAtq", text=f"SET ROLE none; TABLE {table}").splitlines()

    def test_a_schema_that_is_hard_to_restore(self) -> None:
        self.shell("initdb --no-sync -U postgres -E UTF8 pgdata")
        with self.serving():
            self.shell("bash backup.sh")
            self.assertIn("no tables", self.shell("bash backup.sh", fails=True))
            self.shell("psql -X -v ON_ERROR_STOP=1", text=SCHEMA)
            self.assertIn("closed does not allow connections", self.shell("bash backup.sh"))
            self.assertIn("already has data", self.shell("bash restore.sh", fails=True))

        (dump,) = self.folder.glob("*.sql.gz")
        (self.folder / "short").write_bytes(gzip.decompress(dump.read_bytes())[:2000])
        self.assertIn("not a complete dump", self.shell("DUMP=short bash restore.sh", fails=True))
        self.assertIn("set SEARCH_PATH", self.shell("bash restore.sh", fails=True))
        self.shell("SEARCH_PATH=public bash restore.sh")
        with self.serving():
            self.assertEqual((self.rows("lines"), self.rows("checked")), (ROWS, ["1"]))
        self.assertIn("function one() does not exist", self.shell("ON_ERROR=continue bash restore.sh"))
        with self.serving():
            self.assertEqual((self.rows("lines"), self.rows("checked")), (ROWS, []))


if __name__ == "__main__":
    unittest.main(argv=["postgresql_dump_test"])
