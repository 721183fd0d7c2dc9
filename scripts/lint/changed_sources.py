"""Which C++ sources a change concerns, for clang_tidy.py."""

import os
import pathlib
import re
import subprocess

DAY = 24 * 3600
# All changes up to this commit have been checked, so a fresh clone need not look further back.
CHECKED_UP_TO = "911582ff"
# Whatever the user has configured.
PLAIN_DIFF = ("--find-renames", "--unified=0", "--no-prefix", "--no-color", "--no-ext-diff")
Lines = list[tuple[int, int]]


def git(root: pathlib.Path, *words: str) -> str:
    return subprocess.run(["git", *words], cwd=root, capture_output=True, text=True, check=False).stdout.strip()


def base_of(root: pathlib.Path) -> str:
    """STOWAGE_TIDY_BASE; else the upstream branch, if HEAD is ahead of it; else the state one day before HEAD.

    CI has a fresh clone, which does not know where the change began.
    """
    if not git(root, "rev-parse", "--verify", "--quiet", "HEAD"):
        raise SystemExit("error: clang-tidy finds the changed files with git. Run it in a clone")
    if wanted := os.environ.get("STOWAGE_TIDY_BASE"):
        if base := git(root, "rev-parse", "--verify", "--quiet", f"{wanted}^{{commit}}"):
            return base
        raise SystemExit(f"error: STOWAGE_TIDY_BASE={wanted} is not a commit")
    upstream = git(root, "merge-base", "HEAD", "@{upstream}")
    if upstream and upstream != git(root, "rev-parse", "HEAD"):
        return upstream
    before = int(git(root, "log", "-1", "--format=%ct")) - DAY
    if base := git(root, "rev-list", "-1", f"--before={before} +0000", "HEAD"):
        return CHECKED_UP_TO if git(root, "merge-base", base, CHECKED_UP_TO) == base else base
    if git(root, "rev-parse", "--is-shallow-repository") == "true":
        print(
            "clang-tidy: this clone is too shallow to show all changes of the last day. Type: git fetch --unshallow",
            flush=True,
        )
    return git(root, "rev-list", "--max-parents=0", "HEAD").split()[0]


def changed_lines(root: pathlib.Path, base: str) -> dict[pathlib.Path, Lines]:
    """The new and changed lines of each C++ file. A file that only moved is left out."""
    lines: dict[pathlib.Path, Lines] = {}
    for name in git(root, "ls-files", "--others", "--exclude-standard", "--", "*.h", "*.cc").splitlines():
        lines[root / name] = [(1, len((root / name).read_bytes().splitlines()))]
    path = root
    for line in git(root, "diff", *PLAIN_DIFF, base, "--", "*.h", "*.cc").splitlines():
        if line.startswith("+++ "):
            path = root / line[4:]
        elif (hunk := re.match(r"@@ \S+ \+(\d+)(?:,(\d+))? @@", line)) and path.is_file():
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
