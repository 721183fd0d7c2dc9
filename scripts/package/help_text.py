"""Reads a program's --help, as lib/program/help_text.cc formats it, into values for man pages and completion."""

import dataclasses
import itertools
import re
from collections.abc import Callable

COLUMN = 30  # where a description begins
INDENT = " " * COLUMN
PATH_TYPES = ("FILE", "FOLDER", "PATH")


@dataclasses.dataclass(frozen=True)
class Flag:
    names: tuple[str, ...]  # ("-o", "--output")
    value: str  # "FILE", "TEXT"; empty if the flag takes none
    choices: tuple[str, ...]
    detail: str  # range and default, as --help shows them
    text: str

    @property
    def takes_path(self) -> bool:
        return self.value in PATH_TYPES


@dataclasses.dataclass
class Command:
    """A program, or one of its verbs."""

    name: str
    description: str
    usage: str
    summary: str = ""  # one sentence
    arguments: list[tuple[str, str]] = dataclasses.field(default_factory=list)  # (name, text)
    flags: list[Flag] = dataclasses.field(default_factory=list)
    verbs: list["Command"] = dataclasses.field(default_factory=list)
    footer: str = ""


def first_sentence(text: str) -> str:
    return re.split(r"(?<=[a-z)])[.;:](?: |$)| \(default", " ".join(text.split("\n\n")[0].split()))[0]


def entries(lines: list[str]) -> list[tuple[str, str]]:
    """(head, description) of each entry of a section. A head that reaches the column has its description in the next line."""
    found: list[tuple[str, str]] = []
    for line, following in zip(lines, [*lines[1:], ""]):
        gap = line[COLUMN - 2 : COLUMN]
        if line.startswith(INDENT):
            found[-1] = (found[-1][0], f"{found[-1][1]} {line.strip()}".strip())
        elif gap == "  " or (gap[1:] == " " and not following.startswith(INDENT)):
            found.append((line[:COLUMN].strip(), line[COLUMN:].strip()))
        else:
            found.append((line.strip(), ""))
    return found


def flag_of(head: str, text: str) -> Flag:
    found = re.fullmatch(
        r"((?:--?[\w-]+(?:\{[^}]*\})?,?)+)(?: (?!Needs:|Excludes:|REQUIRED)(\w[\w.|]*(?:=[A-Z]+\b|=true\|false)?))?(.*)",
        head,
    )
    if not found:
        raise SystemExit(
            f"error: cannot read this flag of --help: {head}\nTeach scripts/package/help_text.py its form."
        )
    names, value, rest = found.groups("")
    choices = re.match(r":\{([^}]*)\}", rest)
    detail = re.sub(r"=(\S+)| \[(.*?)\]", r", default \1\2", rest[choices.end() :] if choices else rest).replace(
        " ...", ""
    )
    return Flag(
        tuple(re.sub(r"\{.*?\}", "", names).split(",")),
        value,
        tuple(choices.group(1).split(",")) if choices else (),
        detail.strip(":, ") if value else "",
        text,
    )


def read(name: str, help_of: Callable[[list[str]], str], words: tuple[str, ...] = ()) -> Command:
    """`help_of(words)` is what the program prints for `words --help`."""
    description, usage, rest = re.split(r"(?m)^Usage: (.*)\n", help_of(list(words)) + "Usage: \n", maxsplit=1)
    lines = rest.splitlines()[:-1]
    if not usage:
        raise SystemExit(
            f"error: the --help of {name} has no line 'Usage:'. Teach scripts/package/help_text.py its layout."
        )
    command = Command(name, description.strip(), usage, first_sentence(description))
    while lines := list(itertools.dropwhile(lambda line: not line.strip(), lines)):
        body = list(itertools.takewhile(lambda line: line.startswith("  "), lines[1:]))
        if lines[0] == "Positionals:":
            command.arguments = [(head.split()[0], text) for head, text in entries(body)]
        elif lines[0] == "Subcommands:":
            command.verbs = [read(head, help_of, (*words, head)) for head, _ in entries(body)]
        elif lines[0].endswith(":") and body and body[0].startswith("  -"):
            command.flags += [flag_of(head, text) for head, text in entries(body)]
        else:
            command.footer = "\n".join(lines).rstrip()
            break
        lines = lines[1 + len(body) :]
    if not command.flags:
        raise SystemExit(
            f"error: found no flag in the --help of {name}. Teach scripts/package/help_text.py its layout."
        )
    return command
