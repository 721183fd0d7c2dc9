#!/usr/bin/env python3
"""Runs clang-tidy on changed sources, files in parallel, and remembers what was clean.

  clang_tidy.py BUILD_DIR [--all]       (needs BUILD_DIR/compile_commands.json)

changed_sources.py says which sources have changed. In tests, only findings on changed lines count. --all adds all of lib/ and cmd/.
With STOWAGE_TIDY_FILES=N it checks the N most recently changed sources, and names the others. For CI, whose time must be bounded.

A file is checked again only when it, a project header it includes, the configuration or the tool
changed: the key of the memory is the content of all of these.
"""
import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys
import time

import changed_sources

TIDY = os.environ.get("CLANG_TIDY", "clang-tidy-19")
CACHE = pathlib.Path(os.environ.get("STOWAGE_CACHE", pathlib.Path.home() / ".cache/stowage")) / "tidy"
INCLUDE = re.compile(r'^\s*#\s*include\s*"([^"]+)"', re.M)


def closure(path, root, seen):
    """Project files that `path` pulls in, itself included."""
    if path in seen or not path.is_file():
        return seen
    seen.add(path)
    for name in INCLUDE.findall(path.read_text(errors="replace")):
        for base in (root / "lib", root, root / "tests", path.parent):
            if (base / name).is_file():
                closure((base / name).resolve(), root, seen)
                break
    return seen


def key_of(parts, root, salt):
    digest = hashlib.sha256(salt)
    for part in sorted(parts):
        digest.update(str(part.relative_to(root)).encode() + b"\0" + part.read_bytes() + b"\0")
    return digest.hexdigest()


def tidy(path, build, options):
    started = time.monotonic()
    result = subprocess.run(
        [TIDY, "-p", str(build), "--quiet", "--extra-arg=-Wno-unknown-warning-option",
         "--extra-arg=-Wno-error", "--extra-arg=-fshow-overloads=best", "--extra-arg=-Wthread-safety", *options, str(path)],
        capture_output=True, text=True, check=False)
    return result.returncode, result.stdout, result.stderr, time.monotonic() - started


def main():
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--all"]):
        sys.exit(__doc__)
    root = pathlib.Path.cwd().resolve()
    build = pathlib.Path(sys.argv[1]).resolve()
    CACHE.mkdir(parents=True, exist_ok=True)
    salt = subprocess.run([TIDY, "--version"], capture_output=True, check=True).stdout
    salt += (root / ".clang-tidy").read_bytes()
    entries = json.loads((build / "compile_commands.json").read_text())
    paths = {pathlib.Path(entry["directory"], entry["file"]).resolve() for entry in entries}
    includes = {path: closure(path, root, set()) for path in paths if path.suffix == ".cc" and not path.is_relative_to(build)}
    base = changed_sources.base_of(root)
    lines = changed_sources.changed_lines(root, base)
    sources = changed_sources.sources_for(list(lines), includes)
    if "--all" in sys.argv:
        sources += sorted(path for path in includes if path not in sources and not path.is_relative_to(root / "tests"))
    most = int(os.environ.get("STOWAGE_TIDY_FILES") or len(sources))
    sources, left = sources[:most], sources[most:]
    options = {path: [] for path in sources}
    for path in sources:
        if path.is_relative_to(root / "tests"):
            ranges = [{"name": str(part.relative_to(root)), "lines": lines[part]} for part in sorted(includes[path]) if part in lines]
            options[path] = [f"--line-filter={json.dumps(ranges)}"]
    wanted = {path: key_of(includes[path], root, salt + "".join(options[path]).encode()) for path in sources}
    todo = [path for path in sources if not (CACHE / wanted[path]).exists()]
    print(f"clang-tidy: {len(sources)} sources (changes since {base[:8]}), {len(sources) - len(todo)} known to be clean", flush=True)
    failed = 0
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        for path, (code, out, err, took) in zip(todo, pool.map(lambda p: tidy(p, build, options[p]), todo)):
            if code == 0:
                (CACHE / wanted[path]).touch()
                print(f"  ok {took:5.1f} s {path.relative_to(root)}", flush=True)
            else:
                failed += 1
                print(f"  FAILED {path.relative_to(root)}\n{out}{err if not out else ''}", flush=True)
    if left:
        names = " ".join(str(path.relative_to(root)) for path in left)
        print(f"clang-tidy: {len(left)} earlier changes are not checked, because of STOWAGE_TIDY_FILES: {names}", flush=True)
    sys.exit(1 if failed else 0)


main()
