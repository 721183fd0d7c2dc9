#!/usr/bin/env python3
"""Runs `kubectl stowage simulate` or `check` in the container of scripts/simulate.sh.

usage: in_container.py SCRIPT FOLDER SOURCE VERB FLAG...

SCRIPT is the name by which the user called the script, FOLDER is the user's working folder, and SOURCE names the cluster.
Standard input is a tar archive. It has the cluster's objects in `cluster`, the user's standard input in `stdin`, and each of
the user's files as `files/N`, with its path in `files/N.path`. Standard output is a tar archive with `stdout`, `stderr`,
`status` and, if one was written, `report.html`.
"""

import html
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
from collections.abc import Callable

INPUT = pathlib.Path("/stowage/in")
OUTPUT = pathlib.Path("/stowage/out")
CLUSTER = INPUT / "cluster"


def restore_files() -> None:
    """Gives the files their original paths, because the plugin repeats them in messages and suggested commands."""
    for record in INPUT.glob("files/*.path"):
        path = pathlib.Path(os.fsdecode(record.read_bytes()))
        subprocess.run(["mkdir", "-p", "--", path.parent], check=True)
        subprocess.run(["cp", "-RTlf", "--", record.with_suffix(""), path], check=True)


def rewrite(file: pathlib.Path, replacements: dict[str, str], escape: Callable[[str], str]) -> None:
    content = file.read_text(errors="surrogateescape")
    for old, new in replacements.items():
        # The plugin may have wrapped the line at any space.
        pattern = r"\s+".join(map(re.escape, escape(old).split(" ")))
        content = escape(new).join(re.split(pattern, content))
    file.write_text(content, errors="surrogateescape")


def main() -> None:
    script, folder, source, verb, *flags = sys.argv[1:]
    for each in (INPUT, OUTPUT, pathlib.Path(folder)):
        each.mkdir(parents=True, exist_ok=True)
    # The tar of macOS adds headers that GNU tar does not know, and the clock of a virtual machine may be behind.
    subprocess.run(["tar", "-xif", "-", "-C", INPUT, "--no-same-owner", "--warning=none"], check=True)
    os.chdir(folder)
    restore_files()

    command = ["kubectl-stowage", verb, *(["--from", str(CLUSTER)] if CLUSTER.exists() else []), *flags]
    with open(INPUT / "stdin") as stdin, open(OUTPUT / "stdout", "w") as stdout, open(OUTPUT / "stderr", "w") as stderr:
        status = subprocess.run(command, stdin=stdin, stdout=stdout, stderr=stderr, check=False).returncode
    (OUTPUT / "status").write_text(str(status if status >= 0 else 128 - status))

    # The user has neither the plugin nor the saved objects, so suggested commands must call the script again.
    replacements = {f" --from {CLUSTER}": "", str(CLUSTER): source, "kubectl stowage simulate": shlex.quote(script)}
    replacements["kubectl stowage check"] = f"{shlex.quote(script)} check"
    if CLUSTER.exists():
        replacements |= {
            "the files have no readable PodMetrics": "kubectl could not read it from metrics-server",
            "add --from usage.json after saving it with:": "this must work:",
            " > usage.json": "",
            "the files lack": "the objects that were read lack",
            "the files do not": "the objects that were read do not",
            "files do not show": "this script does not read",
        }
    is_json = (OUTPUT / "stdout").read_bytes().startswith(b"{")
    rewrite(OUTPUT / "stdout", replacements, lambda text: json.dumps(text)[1:-1] if is_json else text)
    rewrite(OUTPUT / "stderr", replacements, str)
    if (OUTPUT / "report.html").exists():
        rewrite(OUTPUT / "report.html", replacements, html.escape)
    subprocess.run(["tar", "-cf", "-", "-C", OUTPUT, *os.listdir(OUTPUT)], check=True)


if __name__ == "__main__":
    main()
