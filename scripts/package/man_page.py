"""Writes a command as a man page of section 1."""

import itertools

from help_text import Command, Flag


def escaped(text: str) -> str:
    text = (
        text.replace("\\", r"\e").replace("-", r"\-").replace("'", r"\(aq").replace("`", r"\(ga").replace("~", r"\(ti")
    )
    return "\n".join(r"\&" + line if line.startswith(".") else line for line in text.splitlines())


def prose(text: str) -> list[str]:
    """Paragraphs are filled; indented lines are examples and stay as they are."""
    out = []
    for paragraph in text.split("\n\n"):
        for indented, lines in itertools.groupby(paragraph.splitlines(), lambda line: line.startswith(" ")):
            block = escaped("\n".join(lines))
            out += [".nf", block, ".fi"] if indented else [".PP", block]
    return out


def item(head: str, text: str) -> list[str]:
    return [".TP", head, escaped(text)]


def flag_item(flag: Flag) -> list[str]:
    head = ", ".join(rf"\fB{escaped(name)}\fR" for name in flag.names)
    value = "|".join(flag.choices) or flag.value
    return item(
        head + (rf" \fI{escaped(value)}\fR" if value else ""), flag.text + (f" ({flag.detail})" if flag.detail else "")
    )


def page(name: str, command: Command, version: str, see_also: list[str]) -> str:
    out = [
        f'.TH {name.upper()} 1 "" "Stowage {version}" "Stowage Manual"',
        ".nh",
        ".ad l",
        ".SH NAME",
        rf"{escaped(name)} \- {escaped(command.summary)}",
        ".SH SYNOPSIS",
        escaped(command.usage),
        ".SH DESCRIPTION",
        *prose(command.description),
    ]
    sections = {
        "ARGUMENTS": [item(rf"\fI{escaped(argument)}\fR", text) for argument, text in command.arguments],
        "VERBS": [item(rf"\fB{escaped(verb.name)}\fR", verb.summary) for verb in command.verbs],
        "OPTIONS": [flag_item(flag) for flag in command.flags],
        "NOTES": [prose(command.footer)] if command.footer else [],
        "SEE ALSO": [[", ".join(rf"\fB{escaped(other)}\fR(1)" for other in see_also)]] if see_also else [],
    }
    for title, parts in sections.items():
        if parts:
            out += [f".SH {title}", *itertools.chain(*parts)]
    return "\n".join(out) + "\n"


def pages(program: Command, version: str) -> dict[str, str]:
    """{file name: text}: one page for the program, and one for each verb."""
    verbs = {f"{program.name}-{verb.name}": verb for verb in program.verbs}
    return {
        f"{program.name}.1": page(program.name, program, version, list(verbs)),
        **{f"{name}.1": page(name, verb, version, [program.name]) for name, verb in verbs.items()},
    }
