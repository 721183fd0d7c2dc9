#!/usr/bin/env python3
"""Copies the version from the file VERSION into the chart, the examples and the pages. With --check it only compares.

To name an earlier version in these files, write it without the prefixes below: "version 0.1.0".
"""

import pathlib
import re

from lib.generated import write_or_check

ROOT = pathlib.Path(__file__).resolve().parent.parent
NUMBER = r"\d+\.\d+\.\d+"
# Images, archives and packages, the release's tag and the chart's version in commands.
IN_NAMES = r"stowage[:_-]|stowage/v|git (?:tag|push origin) v|image\.tag=|IMAGE_TAG=|charts/stowage --version "
PREFIXES = {
    "charts/stowage/Chart.yaml": r"^version: |^appVersion: ",
    "charts/stowage/tests/*.yaml": IN_NAMES,
    "examples/**/*.yaml": IN_NAMES,
    "examples/etcd/src/**/*.in": IN_NAMES,
    "examples/*/README.md": IN_NAMES,
    "docs/start/*.md": IN_NAMES,
    "docs/guides/*.md": IN_NAMES,
    "docs/reference/*.md": IN_NAMES,
    "docs/background/*.md": IN_NAMES,
    "README.md": IN_NAMES,
}


def main() -> None:
    version = (ROOT / "VERSION").read_text().strip()
    wanted = {
        path: re.sub(f"({prefix}){NUMBER}", rf"\g<1>{version}", path.read_text(), flags=re.MULTILINE)
        for pattern, prefix in PREFIXES.items()
        for path in ROOT.glob(pattern)
    }
    write_or_check(ROOT, wanted, "make docs")


if __name__ == "__main__":
    main()
