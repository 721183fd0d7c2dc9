"""Joins C++ sources into batches for clang_tidy.py. Most of a check's time goes into the headers that they share."""

import collections
import dataclasses
import json
import math
import pathlib
import re
import shlex
from collections.abc import Iterable


@dataclasses.dataclass(frozen=True)
class Command:
    """How a source is compiled. Sources with equal commands can share a batch."""

    target: str
    compiler: str
    flags: tuple[str, ...]


def read_commands(build: pathlib.Path) -> dict[pathlib.Path, Command]:
    commands: dict[pathlib.Path, Command] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        path = pathlib.Path(entry["directory"], entry["file"]).resolve()
        words = shlex.split(entry["command"])
        output = words.index("-o")
        if path.suffix == ".cc" and not path.is_relative_to(build):
            commands.setdefault(path, Command(words[output + 1].split(".dir/")[0], words[0], tuple(words[1:output])))
    return commands


def batches_of(
    sources: Iterable[pathlib.Path], commands: dict[pathlib.Path, Command], size: int
) -> list[list[pathlib.Path]]:
    """Returns the largest batch first, so that the run does not end with one long check."""
    groups = collections.defaultdict(list)
    for path in sorted(sources):
        groups[commands[path]].append(path)
    batches = []
    for group in groups.values():
        each = math.ceil(len(group) / math.ceil(len(group) / size))
        batches += [group[begin : begin + each] for begin in range(0, len(group), each)]
    return sorted(batches, key=len, reverse=True)


def write_batch(sources: list[pathlib.Path], root: pathlib.Path, folder: pathlib.Path) -> pathlib.Path:
    """Returns a source that includes all `sources`. It may include copies, at the same paths below `folder`."""
    if len(sources) == 1:
        return sources[0]
    lines = []
    for path in sources:
        name = path.relative_to(root)
        included = path
        if path.name.endswith("_test.cc"):
            # Tests reuse the names of helpers, so each gets its own namespace, as in cmake/join_tests.cmake.
            namespace = re.sub(rb"\W", b"_", bytes(name))
            included = folder / name
            included.parent.mkdir(parents=True, exist_ok=True)
            included.write_bytes(path.read_bytes().replace(b"\nnamespace {\n", b"\nnamespace %s {\n" % namespace))
        lines.append(f'#include "{included}"  // NOLINT(bugprone-suspicious-include)\n')
    batch = folder / "batch.cc"
    batch.write_text("".join(lines))
    return batch
