"""Checks that the index of the decision records lists each record under its current title."""

import pathlib
from collections.abc import Iterator


def faults(root: pathlib.Path) -> Iterator[tuple[pathlib.Path, int, str]]:
    index = root / "docs/decisions/README.md"
    lines = index.read_text().splitlines() if index.is_file() else []
    for record in sorted(index.parent.glob("[0-9]*.md")):
        title = record.read_text().partition("\n")[0].removeprefix("# ")
        entry = f"- [{title}]({record.name})"
        if entry not in lines:
            yield index, 1, f"this line is missing: {entry}"
