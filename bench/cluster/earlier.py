"""An earlier stowage-scheduler, to be measured beside the present one: a program, or a git revision that is built here."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path


def program(before: str, root: Path) -> Path:
    """The program itself, or that of a revision of the checkout `root`."""
    if Path(before).is_file() and os.access(before, os.X_OK):
        return Path(before).resolve()
    found = subprocess.run(
        ["git", "-C", str(root), "rev-parse", "--verify", "--quiet", f"{before}^{{commit}}"],
        check=False,
        capture_output=True,
        text=True,
    )
    if found.returncode != 0:
        sys.exit(f"BEFORE: {before} is neither a program nor a git revision")
    return build(found.stdout.strip()[:12], root)


def build(commit: str, root: Path) -> Path:
    """A release build in a folder of the revision's own. When it is there already, nothing is compiled."""
    source = root / "build/earlier" / commit
    source.mkdir(parents=True, exist_ok=True)
    print(f"Building {commit} in {source}", flush=True)
    archive = subprocess.run(["git", "-C", str(root), "archive", commit], check=True, stdout=subprocess.PIPE).stdout
    subprocess.run(["tar", "-x", "-C", str(source)], check=True, input=archive)
    # The folder lies in the checkout, whose present commit the build would take for its own.
    env = {**os.environ, "STOWAGE_COMMIT": commit, "CCACHE_BASEDIR": str(source)}
    for command in (
        ["cmake", "--preset", "release", "-DSTOWAGE_BUILD_BENCH=OFF"],
        ["ninja", "-C", "build/release", "stowage-scheduler"],
    ):
        done = subprocess.run(
            command, check=False, cwd=source, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        if done.returncode != 0:
            sys.exit(f"{commit} cannot be built: {' '.join(command)}\n{done.stdout[-4000:]}")
    return source / "build/release/cmd/scheduler/stowage-scheduler"
