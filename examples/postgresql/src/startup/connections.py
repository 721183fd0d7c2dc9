"""Warns if a restored database has connections to other systems that its files did not reveal before the start."""

import os
import pathlib
import subprocess

from decision import Facts

WARNING = pathlib.Path("/tmp/connections")  # The postRestart hook shows this file for an hour.
CONNECTIONS = """
SELECT 'subscriptions' FROM pg_catalog.pg_subscription WHERE subenabled
UNION SELECT 'foreign servers' FROM pg_catalog.pg_foreign_server
UNION SELECT 'WAL archive' WHERE pg_catalog.current_setting('archive_mode') OPERATOR(pg_catalog.<>) 'off'
"""


def query(user: str, database: str, statement: str) -> list[str]:
    """An error only appears in the log, because one unreadable database must not hide the others."""
    psql = ["psql", "-XAtq0", "-U", user, "-c", statement]
    rows = subprocess.run(psql, env=os.environ | {"PGDATABASE": database}, stdout=subprocess.PIPE, check=False).stdout
    return os.fsdecode(rows).split("\0")[:-1]


def warn(user: str, facts: Facts) -> None:
    databases = query(user, "postgres", "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn")
    if found := sorted({row for database in databases for row in query(user, database, CONNECTIONS)}):
        warning = (
            f"the restored data uses the original's {' and '.join(found)}. If the original still runs, "
            f"change or block this. To dismiss: {facts.command(facts.me, f'rm {WARNING}')}"
        )
        print(f"warning: {warning}", flush=True)
        WARNING.write_text(warning)
