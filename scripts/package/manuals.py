#!/usr/bin/env python3
"""Writes the man pages and the shell completion of a program from its --help, so that they cannot differ from it.

scripts/package/manuals.py OUT VERSION [EMULATOR] PROGRAM
"""

import pathlib
import shutil
import subprocess
import sys

import completion
import help_text
import man_page


def main() -> None:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    out, version, start = pathlib.Path(sys.argv[1]), sys.argv[2], sys.argv[3:]
    name = pathlib.Path(start[-1]).name

    def help_of(words: list[str]) -> str:
        text = subprocess.check_output([*start, *words, "--help"], encoding="utf-8")
        if "\n  --help-all" not in text:
            return text
        return subprocess.check_output([*start, *words, "--help-all"], encoding="utf-8")

    program = help_text.read(name, help_of)

    files = {f"man1/{file}": text for file, text in man_page.pages(program, version).items()}
    files |= {
        f"{name}.bash": completion.bash(program),
        f"_{name}": completion.zsh(program),
        f"{name}.fish": completion.fish(program),
    }
    if name.startswith("kubectl-"):
        files[name.replace("kubectl-", "kubectl_complete-", 1)] = completion.kubectl(program)
    shutil.rmtree(out / "man1", ignore_errors=True)  # the page of a verb that is gone
    (out / "man1").mkdir(parents=True)
    for file, text in files.items():
        (out / file).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
