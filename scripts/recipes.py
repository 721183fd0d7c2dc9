#!/usr/bin/env python3
"""Generates the manifests of the database recipes, so that their shell scripts can be files that shellcheck covers.

examples/NAME/src/PATH.in becomes examples/NAME/PATH. In a template, `key: !include FILE` and `- !include FILE` become a
block with the text of FILE, which is relative to the template. Shebang lines and shellcheck's directives are left out.
A line with only `!include FILE` becomes the text of that template, which is in the same folder.
"""

import argparse
import pathlib
import re
import sys
import textwrap

ROOT = pathlib.Path(__file__).resolve().parents[1]
INCLUDE = re.compile(r"^(?P<indent> *)(?P<owner>-|[\w.-]+:) !include (?P<file>\S+)\n", re.MULTILINE)
PART = re.compile(r"^!include (?P<file>\S+)\n", re.MULTILINE)
FOR_TOOLS = re.compile(r"\A#!.*\n|^ *# shellcheck .*\n", re.MULTILINE)


def render(template: pathlib.Path) -> str:
    def block(include: re.Match[str]) -> str:
        script = FOR_TOOLS.sub("", (template.parent / include["file"]).read_text()).strip("\n")
        return f"{include['indent']}{include['owner']} |\n{textwrap.indent(script, include['indent'] + '  ')}\n"

    origin = f"# Generated from {template.relative_to(ROOT)} by scripts/recipes.py.\n"
    text = PART.sub(lambda part: (template.parent / part["file"]).read_text(), template.read_text())
    return origin + INCLUDE.sub(block, text)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a manifest is out of date")
    check = parser.parse_args().check
    status = 0
    for sources in sorted(ROOT.glob("examples/*/src")):
        for template in sorted(sources.rglob("*.in")):
            manifest, text = sources.parent / template.relative_to(sources).with_suffix(""), render(template)
            if manifest.exists() and manifest.read_text() == text:
                continue
            if check:
                print(f"{manifest.relative_to(ROOT)} is out of date. Edit its sources, then run scripts/recipes.py.")
                status = 1
            else:
                manifest.parent.mkdir(exist_ok=True)
                manifest.write_text(text)
    return status


if __name__ == "__main__":
    sys.exit(main())
