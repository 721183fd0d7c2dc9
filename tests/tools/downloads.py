"""Fetches programs for prebuilt.py: from their makers, with a checksum, or from conda-forge."""

import contextlib
import hashlib
import http.client
import io
import os
import pathlib
import platform
import shutil
import subprocess
import sys
import tarfile
import tempfile
import urllib.request
from collections.abc import Iterator

import yaml

ARCH = {"x86_64": "amd64", "aarch64": "arm64"}.get(platform.machine(), platform.machine())
SILENCE = 10  # seconds after which a server counts as unreachable
FAILURES = (OSError, ValueError, EOFError, http.client.HTTPException, tarfile.TarError, yaml.YAMLError)


def say(text: str) -> None:
    print(text, file=sys.stderr)


def allowed() -> bool:
    return os.environ.get("STOWAGE_DOWNLOAD") != "no"


@contextlib.contextmanager
def attempt(what: str) -> Iterator[None]:
    """Reports a failure and goes on: there is a next place to try."""
    try:
        yield
    except FAILURES as error:
        say(f"cannot {what}: {error}")


def get(url: str) -> bytes:
    with urllib.request.urlopen(url, timeout=SILENCE) as answer:
        return bytes(answer.read())


def get_checked(url: str, algorithm: str, expected: str) -> bytes:
    say(f"downloading {url}")
    content = get(url)
    if hashlib.new(algorithm, content).hexdigest() != expected:
        raise ValueError(f"{url} does not have the published checksum")
    return content


def unpack(archive: bytes) -> dict[str, bytes]:
    """The files of a tar archive, by their names without folders."""
    with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
        return {
            os.path.basename(member.name): file.read()
            for member in tar
            if member.isfile() and (file := tar.extractfile(member))
        }


def keep(path: pathlib.Path, content: bytes) -> None:
    """The program appears whole or not at all."""
    partial = path.with_name(f".{path.name}.{os.getpid()}")
    partial.parent.mkdir(parents=True, exist_ok=True)
    partial.write_bytes(content)
    partial.chmod(0o755)
    partial.replace(path)


def micromamba() -> str:
    """Its installer may define only a shell function, and MAMBA_EXE."""
    return shutil.which("micromamba") or shutil.which(os.environ.get("MAMBA_EXE", "")) or ""


@contextlib.contextmanager
def conda_packages(cache: pathlib.Path, *packages: str) -> Iterator[pathlib.Path]:
    """The bin folder of a temporary environment. Programs in Go need nothing else of it, so the caller keeps copies."""
    say(f"installing from conda-forge: {' '.join(packages)}")
    cache.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=cache, prefix=".conda.") as root:
        done = subprocess.run(
            [
                micromamba(),
                "create",
                "--yes",
                "--quiet",
                "--root-prefix",
                root,
                "--prefix",
                f"{root}/env",
                "--override-channels",
                "--channel",
                "conda-forge",
                *packages,
            ],
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode:
            raise ValueError((done.stderr or done.stdout).strip())
        yield pathlib.Path(root, "env/bin")
