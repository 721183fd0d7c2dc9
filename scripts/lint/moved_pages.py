"""Checks the paths of pages that programs, the chart and comments name.

Released programs and charts print paths such as docs/install.md. Each of these is a short page that forwards to today's page.
"""

import pathlib
import re
import subprocess
from collections.abc import Iterator, Mapping
from typing import Any

MARK = "<!-- moved -->"
RELEASED = "scripts/lint/released_pages.txt"
SOURCES = ("bench", "charts", "cmd", "demo", "examples", "lib", "packaging")
PATH = re.compile(r"(?<![\w/])docs/[\w/-]+\.md(?:#[\w-]+)?")


def forwards(path: pathlib.Path) -> bool:
    return MARK in path.read_text().splitlines()


def named_paths(root: pathlib.Path) -> Iterator[tuple[str, int, str]]:
    """The file, the line number and the path, for each page that a source or the list of released paths names."""
    found = subprocess.run(
        ["git", "-C", root, "grep", "--no-index", "--exclude-standard", "-nIzF", "docs/", "--", RELEASED, *SOURCES],
        capture_output=True,
        text=True,
        check=False,
    )
    if found.returncode > 1:
        raise SystemExit(found.stderr)
    for line in found.stdout.splitlines():
        file, number, text = line.split("\0")
        yield from ((file, int(number), path) for path in PATH.findall(text))


def faults(root: pathlib.Path, pages: Mapping[pathlib.Path, Any]) -> Iterator[tuple[pathlib.Path, int, str]]:
    for file, number, path in named_paths(root):
        name, _, anchor = path.partition("#")
        if root / name not in pages:
            yield root / file, number, f"{path}: no such page"
        elif anchor and anchor not in pages[root / name].anchors:
            yield root / file, number, f"{path}: no such heading"
        elif file != RELEASED and forwards(root / name):
            yield root / file, number, f"{path} has moved: name the page that it forwards to"
