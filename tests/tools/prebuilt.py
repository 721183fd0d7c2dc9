#!/usr/bin/env python3
"""Finds prebuilt programs, so that the demo and `make test` need not compile them. controlplane.sh and tools.sh call it.

prebuilt.py control-plane OLDEST PINNED CACHE

  Prints a Kubernetes version from OLDEST to PINNED, and a folder with links to the programs that can be had for its minor version.
  The caller compiles the others. If KUBEBUILDER_ASSETS has a kube-apiserver, that decides the version. Otherwise the newest version
  wins in the first of these steps that yields all programs:

  1. this machine: KUBEBUILDER_ASSETS, CACHE, and the store of setup-envtest ($XDG_DATA_HOME/kubebuilder-envtest/k8s)
  2. downloads: etcd, kube-apiserver and kubectl by ENVTEST_INDEX_URL, the others from KUBERNETES_RELEASE_URL
  3. conda-forge, if micromamba is on the PATH

prebuilt.py helm VERSION EXACT OTHER

  Downloads that version from HELM_RELEASE_URL into the file EXACT, or else conda-forge's of the same major version into OTHER.

STOWAGE_DOWNLOAD=no turns off downloads and conda-forge.
"""

import contextlib
import hashlib
import os
import pathlib
import re
import signal
import subprocess
import sys
from typing import NamedTuple

import downloads
import yaml
from downloads import ARCH, attempt

INDEX_URL = os.environ.get(
    "ENVTEST_INDEX_URL", "https://raw.githubusercontent.com/kubernetes-sigs/controller-tools/HEAD/envtest-releases.yaml"
)
RELEASE_URL = os.environ.get("KUBERNETES_RELEASE_URL", "https://dl.k8s.io/release").rstrip("/")
HELM_URL = os.environ.get("HELM_RELEASE_URL", "https://get.helm.sh").rstrip("/")
ENVTEST = ("etcd", "kube-apiserver", "kubectl")
PROGRAMS = (*ENVTEST, "kube-controller-manager", "kube-scheduler")


class Version(NamedTuple):
    minor: int
    patch: int

    def __str__(self) -> str:
        return f"1.{self.minor}.{self.patch}"


def version_in(text: str, before: str = "", after: str = "") -> Version | None:
    """`before` and `after` are patterns for what surrounds the version."""
    found = re.fullmatch(rf"{before}1\.(\d+)\.(\d+){after}", text)
    return Version(int(found[1]), int(found[2])) if found else None


def version_of(apiserver: pathlib.Path) -> Version:
    with contextlib.suppress(OSError):
        done = subprocess.run([apiserver, "--version"], capture_output=True, text=True, check=False)
        if version := version_in(done.stdout.strip(), "Kubernetes v", r"([-+].*)?"):
            return version
    raise ValueError(
        f"{apiserver} does not run on this machine, or names no version of Kubernetes. Remove or replace its folder"
    )


class ControlPlanes:
    """The programs on this machine, for the minor versions `minors`, newest first."""

    def __init__(self, minors: list[int], cache: pathlib.Path, given: pathlib.Path | None) -> None:
        self.minors, self.cache, self.given = minors, cache, given

    def download_folder(self, version: Version) -> pathlib.Path:
        return self.cache / f"prebuilt/{version}-linux-{ARCH}"

    def programs(self, minor: int) -> dict[str, pathlib.Path]:
        data = pathlib.Path(os.environ.get("XDG_DATA_HOME") or pathlib.Path.home() / ".local/share")
        places = [self.given] if self.given else []
        for store, suffix, below in (
            (self.cache / "controlplane", "", "bin"),
            (data / "kubebuilder-envtest/k8s", f"-linux-{ARCH}", ""),
            (self.cache / "prebuilt", f"-linux-{ARCH}", ""),
        ):
            releases = [
                (version, folder)
                for folder in store.glob(f"1.{minor}.*")
                if (version := version_in(folder.name, after=suffix))
            ]
            places += [folder / below for _, folder in sorted(releases, reverse=True)]
        # The first place comes last, and wins.
        return {
            name: (place / name).resolve()
            for place in reversed(places)
            for name in PROGRAMS
            if os.access(place / name, os.X_OK)
        }

    def newest_with(self, *names: str) -> int | None:
        return next((minor for minor in self.minors if set(names) <= set(self.programs(minor))), None)

    def download_envtest(self, minors: list[int]) -> None:
        """The index has releases.VERSION.ARCHIVE.{hash, selfLink} (controller-runtime, pkg/envtest/binaries.go)."""
        try:
            archives = {
                version: (str(entry["selfLink"]), str(entry["hash"]))
                for release in yaml.safe_load(downloads.get(INDEX_URL))["releases"].values()
                for name, entry in release.items()
                if (version := version_in(name, "envtest-v", rf"-linux-{ARCH}\.tar\.gz")) and version.minor in minors
            }
        except (KeyError, TypeError, AttributeError) as error:
            raise ValueError(f"{INDEX_URL} is not an index of envtest's releases") from error
        if not archives:
            raise ValueError(
                f"{INDEX_URL} has no Kubernetes {' or '.join(f'1.{minor}' for minor in minors)} for linux/{ARCH}"
            )
        url, checksum = archives[max(archives)]
        for name, content in downloads.unpack(downloads.get_checked(url, "sha512", checksum)).items():
            if name in ENVTEST:
                downloads.keep(self.download_folder(max(archives)) / name, content)

    def download(self) -> None:
        """Completes the newest API server that is there, or else the newest one of the index."""
        minor = self.newest_with("kube-apiserver")
        if not minor or not set(ENVTEST) <= set(self.programs(minor)):
            with attempt(f"download {', '.join(ENVTEST)}"):
                self.download_envtest([minor] if minor else self.minors)
        if not (minor := self.newest_with("kube-apiserver")):
            return
        present = self.programs(minor)
        for name in (name for name in PROGRAMS if name not in present and name not in ENVTEST):
            with attempt(f"download {name}"):
                version = version_of(present["kube-apiserver"])
                url = f"{RELEASE_URL}/v{version}/bin/linux/{ARCH}/{name}"
                content = downloads.get_checked(url, "sha256", downloads.get(url + ".sha256")[:64].decode())
                downloads.keep(self.download_folder(version) / name, content)

    def install_from_conda(self) -> None:
        if not downloads.micromamba():
            return
        server = f"kubernetes-server>=1.{self.minors[-1]},<1.{self.minors[0] + 1}"
        with (
            attempt("install from conda-forge"),
            downloads.conda_packages(self.cache, server, "kubernetes-client", "etcd>=3.4.13") as folder,
        ):
            kept = self.download_folder(version_of(folder / "kube-apiserver"))
            for name in PROGRAMS:
                if not (kept / name).exists():
                    downloads.keep(kept / name, (folder / name).read_bytes())


def link(programs: dict[str, pathlib.Path], cache: pathlib.Path) -> pathlib.Path:
    """One folder for each choice of programs: a demo that runs already keeps its links."""
    links = cache / "prebuilt/links" / hashlib.sha256(repr(sorted(programs.items())).encode()).hexdigest()[:12]
    links.mkdir(parents=True, exist_ok=True)
    for name, path in programs.items():
        if not (links / name).is_symlink():
            (links / name).symlink_to(path)
    return links


def control_plane(oldest: Version, pinned: Version, cache: pathlib.Path) -> None:
    given = pathlib.Path(folder).absolute() if (folder := os.environ.get("KUBEBUILDER_ASSETS")) else None
    minors, fallback = list(range(pinned.minor, oldest.minor - 1, -1)), pinned
    if given and not any(os.access(given / name, os.X_OK) for name in PROGRAMS):
        raise ValueError(
            f"KUBEBUILDER_ASSETS={given} has none of the executables {', '.join(PROGRAMS)}. Name their folder, or unset the variable"
        )
    if given and os.access(given / "kube-apiserver", os.X_OK):
        fallback = version_of(given / "kube-apiserver")
        if fallback.minor not in minors:
            raise ValueError(
                f"KUBEBUILDER_ASSETS={given} has Kubernetes {fallback}, and Stowage supports 1.{oldest.minor} to "
                f"1.{pinned.minor}. Name another folder, or unset the variable"
            )
        minors = [fallback.minor]

    planes = ControlPlanes(minors, cache, given)
    for fetch in (planes.download, planes.install_from_conda):
        if downloads.allowed() and not planes.newest_with(*PROGRAMS):
            fetch()
    programs = planes.programs(planes.newest_with(*PROGRAMS) or planes.newest_with("kube-apiserver") or fallback.minor)
    print(version_of(programs["kube-apiserver"]) if "kube-apiserver" in programs else fallback, link(programs, cache))


def helm(version: str, exact: pathlib.Path, other: pathlib.Path) -> None:
    if not downloads.allowed():
        return
    with attempt(f"download helm {version}"):
        url = f"{HELM_URL}/helm-v{version}-linux-{ARCH}.tar.gz"
        files = downloads.unpack(downloads.get_checked(url, "sha256", downloads.get(url + ".sha256sum")[:64].decode()))
        if "helm" not in files:
            raise ValueError(f"{url} has no helm")
        downloads.keep(exact, files["helm"])
        return
    if downloads.micromamba():
        with (
            attempt("install from conda-forge"),
            downloads.conda_packages(other.parent, f"kubernetes-helm={version.split('.')[0]}") as folder,
        ):
            downloads.keep(other, (folder / "helm").read_bytes())


def main() -> None:
    # As an exception, so that temporary folders are removed.
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit(130))
    match sys.argv[1:]:
        case ["control-plane", first, last, cache] if (oldest := version_in(first)) and (pinned := version_in(last)):
            try:
                control_plane(oldest, pinned, pathlib.Path(cache).absolute())
            except (OSError, ValueError) as error:
                sys.exit(f"error: {error}")
        case ["helm", version, exact, other]:
            helm(version, pathlib.Path(exact), pathlib.Path(other))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
