"""Which C++ sources a change concerns, for clang_tidy.py."""

import os
import pathlib
import re
import subprocess

# Whatever the user has configured.
PLAIN_DIFF = ("--find-renames", "--unified=0", "--no-prefix", "--no-color", "--no-ext-diff")
# Literals are matched so that // in a string is not taken for a comment, nor the ' in 1'000 for a quote.
TOKEN = re.compile(
    r"""(?P<literal> R"(?P<mark>[^\s()]*)\(.*?\)(?P=mark)" | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*' | \b\d[\w']* )
      | (?P<argument> /\*\s*\w+\s*=\s*\*/ )
      | (?P<comment> //(?:\\\n|[^\n])* | /\*.*?\*/ )""",
    re.VERBOSE | re.DOTALL,
)
Lines = list[tuple[int, int]]


def git(root: pathlib.Path, *words: str) -> str:
    return subprocess.run(["git", *words], cwd=root, capture_output=True, errors="replace", check=False).stdout.strip()


def base_of(root: pathlib.Path) -> str:
    """Returns STOWAGE_TIDY_BASE, or else the commit at which HEAD left its upstream branch or the main branch."""
    if not git(root, "rev-parse", "--verify", "--quiet", "HEAD"):
        raise SystemExit("error: clang-tidy finds the changed files with git. Run it in a clone")
    if wanted := os.environ.get("STOWAGE_TIDY_BASE"):
        if base := git(root, "rev-parse", "--verify", "--quiet", f"{wanted}^{{commit}}"):
            return base
        raise SystemExit(f"error: STOWAGE_TIDY_BASE={wanted} is not a commit")
    for branch in ("@{upstream}", "origin/HEAD", "main"):
        if base := git(root, "merge-base", "HEAD", branch):
            return base
    return git(root, "rev-parse", "HEAD")


def code_of(text: str) -> list[str]:
    """Returns the parts of a source that can affect clang-tidy, which excludes most comments and the layout."""
    literals = [found["literal"] for found in TOKEN.finditer(text) if found["literal"]]
    code = TOKEN.sub(lambda found: " " if found["comment"] and "NOLINT" not in found[0] else found[0], text)
    # Line breaks matter in directives, and decide which code a NOLINT applies to.
    directives = re.findall(r"^ *#(?:.*\\\n)*.*", code, re.MULTILINE)
    suppressed = re.findall(r"^.*NOLINT(?:NEXTLINE.*\n)?.*", text, re.MULTILINE)
    return code.split() + literals + [line.strip() for line in directives + suppressed]


def changed_lines(root: pathlib.Path, base: str) -> dict[pathlib.Path, Lines]:
    """Returns the new and changed lines of each C++ file, unless it only moved or only its comments changed."""
    lines: dict[pathlib.Path, Lines] = {}
    for name in git(root, "ls-files", "--others", "--exclude-standard", "--", "*.h", "*.cc").splitlines():
        lines[root / name] = [(1, len((root / name).read_bytes().splitlines()))]
    path, old_name, has_new_code = root, "", False
    for line in git(root, "diff", *PLAIN_DIFF, base, "--", "*.h", "*.cc").splitlines():
        if line.startswith("--- "):
            old_name = line[4:]
        elif line.startswith("+++ "):
            path = root / line[4:]
            old_code = code_of(git(root, "show", f"{base}:{old_name}"))
            has_new_code = path.is_file() and code_of(path.read_text(errors="replace")) != old_code
        elif (hunk := re.match(r"@@ \S+ \+(\d+)(?:,(\d+))? @@", line)) and has_new_code:
            # A deletion counts as a change of the line above it.
            first = max(int(hunk[1]), 1)
            lines.setdefault(path, []).append((first, first + max(int(hunk[2] or 1), 1) - 1))
    return lines


def sources_for(changed: list[pathlib.Path], includes: dict[pathlib.Path, set[pathlib.Path]]) -> list[pathlib.Path]:
    """The changed sources, and one source for each changed header that none of them includes. `includes` has all sources."""
    covered = {file for path in changed for file in includes.get(path, ())}
    sources = []
    for path in changed:
        if path in includes:
            sources.append(path)
        elif path not in covered and (users := [source for source in sorted(includes) if path in includes[source]]):
            sources.append(path.with_suffix(".cc") if path.with_suffix(".cc") in users else users[0])
            covered |= includes[sources[-1]]
    return sources
