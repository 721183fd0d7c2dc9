#!/usr/bin/env python3
"""Collects prebuilt programs of a control plane, so that the demo need not build Kubernetes.

demo/prebuilt.py VERSION CACHE NAME...

Prints a folder for KUBEBUILDER_ASSETS with links to those of the named programs that can be had; the caller builds the others.
Any patch release of VERSION's minor version will do. For each program the first of these places that has it wins:

  KUBEBUILDER_ASSETS
  the store of setup-envtest: $XDG_DATA_HOME/kubebuilder-envtest/k8s, by default in ~/.local/share
  CACHE: what was downloaded earlier
  ENVTEST_INDEX_URL: etcd, kube-apiserver and kubectl, from the archives that setup-envtest downloads; checked by SHA-512
  KUBERNETES_RELEASE_URL: the other programs, from the releases of Kubernetes; checked by SHA-256

STOWAGE_DOWNLOAD=no turns the downloads off.
"""
import hashlib
import http.client
import io
import os
import pathlib
import platform
import re
import sys
import tarfile
import urllib.request

import yaml

INDEX_URL = os.environ.get("ENVTEST_INDEX_URL", "https://raw.githubusercontent.com/kubernetes-sigs/controller-tools/HEAD/envtest-releases.yaml")
RELEASE_URL = os.environ.get("KUBERNETES_RELEASE_URL", "https://dl.k8s.io/release")
ARCH = {"x86_64": "amd64", "aarch64": "arm64"}.get(platform.machine(), platform.machine())
ENVTEST = ("etcd", "kube-apiserver", "kubectl")
SILENCE = 10  # seconds after which a server counts as unreachable
FAILURES = (OSError, ValueError, EOFError, http.client.HTTPException, tarfile.TarError, yaml.YAMLError)


def say(text: str) -> None:
    print(text, file=sys.stderr)


def newest_first(names: list[str], pattern: str) -> list[str]:
    """Those that match, by the patch number that the pattern captures."""
    patches = {name: int(found[1]) for name in names if (found := re.fullmatch(pattern, name))}
    return sorted(patches, key=lambda name: -patches[name])


def releases_in(store: pathlib.Path, minor: str) -> list[pathlib.Path]:
    """Folders such as 1.37.0-linux-amd64."""
    names = os.listdir(store) if store.is_dir() else []
    return [store / name for name in newest_first(names, rf"{re.escape(minor)}\.(\d+)-linux-{ARCH}")]


def get(url: str) -> bytes:
    with urllib.request.urlopen(url, timeout=SILENCE) as answer:
        return bytes(answer.read())


def get_checked(url: str, algorithm: str, expected: str) -> bytes:
    say(f"downloading {url}")
    content = get(url)
    if hashlib.new(algorithm, content).hexdigest() != expected:
        raise ValueError(f"{url} does not have the published checksum")
    return content


def keep(cache: pathlib.Path, version: str, name: str, content: bytes) -> None:
    """The program appears whole or not at all."""
    partial = cache / f"{version}-linux-{ARCH}" / f".{name}.{os.getpid()}"
    partial.parent.mkdir(parents=True, exist_ok=True)
    partial.write_bytes(content)
    partial.chmod(0o755)
    partial.replace(partial.with_name(name))


def download_envtest(cache: pathlib.Path, minor: str) -> None:
    """The index has releases.VERSION.ARCHIVE.{hash, selfLink} (controller-runtime, pkg/envtest/binaries.go)."""
    try:
        archives = {name: (str(entry["selfLink"]), str(entry["hash"]))
                    for release in yaml.safe_load(get(INDEX_URL))["releases"].values() for name, entry in release.items()}
    except (KeyError, TypeError, AttributeError) as error:
        raise ValueError(f"{INDEX_URL} is not an index of envtest's releases") from error
    names = newest_first(list(archives), rf"envtest-v{re.escape(minor)}\.(\d+)-linux-{ARCH}\.tar\.gz")
    if not names:
        raise ValueError(f"{INDEX_URL} has no Kubernetes {minor} for linux/{ARCH}")
    url, checksum = archives[names[0]]
    with tarfile.open(fileobj=io.BytesIO(get_checked(url, "sha512", checksum))) as tar:
        for member in tar:
            name = os.path.basename(member.name)
            if name in ENVTEST and member.isfile() and (content := tar.extractfile(member)):
                keep(cache, names[0].split("-")[1].removeprefix("v"), name, content.read())


def download_release(cache: pathlib.Path, version: str, name: str) -> None:
    url = f"{RELEASE_URL.rstrip('/')}/v{version}/bin/linux/{ARCH}/{name}"
    keep(cache, version, name, get_checked(url, "sha256", get(url + ".sha256")[:64].decode()))


def find(name: str, cache: pathlib.Path, minor: str) -> pathlib.Path | None:
    given = [pathlib.Path(folder)] if (folder := os.environ.get("KUBEBUILDER_ASSETS")) else []
    store = pathlib.Path(os.environ.get("XDG_DATA_HOME") or pathlib.Path.home() / ".local/share") / "kubebuilder-envtest/k8s"
    places = [*given, *releases_in(store, minor), *releases_in(cache, minor)]
    return next(((place / name).resolve() for place in places if os.access(place / name, os.X_OK)), None)


def download(missing: list[str], cache: pathlib.Path, version: str, minor: str) -> None:
    if wanted := [name for name in missing if name in ENVTEST]:
        try:
            download_envtest(cache, minor)
        except FAILURES as error:
            say(f"cannot download {', '.join(wanted)}: {error}")
    for name in (name for name in missing if name not in ENVTEST):
        try:
            download_release(cache, version, name)
        except FAILURES as error:
            say(f"cannot download {name}: {error}")


def main() -> None:
    if len(sys.argv) < 3 or not re.fullmatch(r"1\.\d+\.\d+", sys.argv[1]):
        sys.exit(__doc__)
    version, cache, names = sys.argv[1], pathlib.Path(sys.argv[2]).absolute(), sys.argv[3:]
    minor = version.rpartition(".")[0]
    if os.environ.get("STOWAGE_DOWNLOAD") != "no":
        download([name for name in names if not find(name, cache, minor)], cache, version, minor)

    found = {name: path for name in names if (path := find(name, cache, minor))}
    # One folder for each choice of programs: a demo that runs already keeps its links.
    links = cache / "links" / hashlib.sha256(repr(sorted(found.items())).encode()).hexdigest()[:12]
    links.mkdir(parents=True, exist_ok=True)
    for name, path in found.items():
        say(f"using {path}")
        if not (links / name).is_symlink():
            (links / name).symlink_to(path)
    if missing := [name for name in names if name not in found]:
        say(f"to be built from source: {', '.join(missing)}. If you have them, name their folder in KUBEBUILDER_ASSETS.")
    print(links)


if __name__ == "__main__":
    main()
