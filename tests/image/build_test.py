#!/usr/bin/env python3
"""What scripts/image/build.sh builds and says, with a scripted docker and podman. Needs no engine and no root."""

import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest

import stand_in

MACHINES = {"amd64": 62, "arm64": 183}
# As BuildKit does, it labels an image FROM scratch by --platform, and otherwise by its own machine.
DOCKER = """#!/bin/sh
cd "$(dirname "$0")"
case $1 in
  build)
    echo "DOCKER_BUILDKIT=$DOCKER_BUILDKIT $*" >command
    case "$*" in *"--platform linux/arm64 "*) label=arm64 ;; *) label=amd64 ;; esac
    cp "${LABEL:-$label}.tar" built.tar
    for word; do [ "$before" != --iidfile ] || echo "sha256:$(sha256sum <built.tar | cut -c1-64)" >"$word"; before=$word; done
    ;;
  tag) grep -qF -e "--tag $2 " command && echo "$3" >>names ;;
  save) cp built.tar "$3"; [ ! -e after-save ] || ./after-save "$3"; echo "$4" >>names ;;
esac
"""
# As podman and buildah do, it passes on what a step prints, unless it is told to be quiet.
PODMAN = """#!/bin/sh
case "$*" in
  build*"--target packages"*) ;;
  build*--quiet*) exit 1 ;;
  build*) echo "[1/2] Building"; echo "main.cc:1: error: expected a name"; exit 1 ;;
esac
"""


class Build(unittest.TestCase):
    def build(
        self,
        arch: str,
        programs: str,
        label: str = "",
        code: bytes = b"",
        builder: str = "docker",
        base: str = "base",
        **scripts: str,
    ) -> subprocess.CompletedProcess[str]:
        """On an amd64 machine. The image has programs for `programs`; with `label`, docker ignores --platform."""
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="stowage-build.")))
        files = {
            "docker": DOCKER.encode(),
            "podman": PODMAN.encode(),
            "uname": b"#!/bin/sh\necho x86_64\n",
            "git": b"#!/bin/sh\necho 0\n",
            "root/usr/bin/stowage-scheduler": b"\x7fELF".ljust(18, b"\0")
            + MACHINES[programs].to_bytes(2, "little")
            + code,
            "root/usr/share/doc/stowage/sbom.spdx.json": b"{}",
        }
        files |= {name.replace("_", "-"): f"#!/bin/sh\n{line}\n".encode() for name, line in scripts.items()}
        for name, content in files.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_bytes(content)
            (self.folder / name).chmod(0o755)
        for name in MACHINES:
            stand_in.write_archive(self.folder / "root", name, self.folder / f"{name}.tar")
        env = {
            "PATH": f"{self.folder}:{os.environ['PATH']}",
            "BUILDER": builder,
            "BASE": base,
            "ARCH": arch,
            "LABEL": label,
            "REGISTRY": "registry.example.com/team",
            "OUT": str(self.folder / "out"),
            "STOWAGE_CACHE": str(self.folder / "cache"),
            "CCACHE_DIR": str(self.folder / "ccache"),
        }
        return subprocess.run(
            [stand_in.ROOT / "scripts/image/build.sh"],
            env=os.environ | env,
            capture_output=True,
            text=True,
            check=False,
        )

    def test_docker_gets_the_platform(self) -> None:
        for arch in MACHINES:
            with self.subTest(arch):
                done = self.build(arch, programs=arch)
                self.assertEqual(done.returncode, 0, done.stderr)
                command = (self.folder / "command").read_text()
                self.assertRegex(command, f"^DOCKER_BUILDKIT=1 build .*--platform linux/{arch} ")
                self.assertEqual("--build-arg CROSS=arm64 " in command, arch == "arm64")
                self.assertEqual(len(list((self.folder / "out").glob("*.oci.tar"))), 1)

    def test_root_without_debians_package_sources_pulls_the_base(self) -> None:
        done = self.build("amd64", programs="amd64", base="", id="echo 0", debootstrap="exit 1", apt_get="true")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("BASE=debian:bookworm-slim ", (self.folder / "command").read_text())

    def test_an_unpacked_archive_builds(self) -> None:
        done = self.build("amd64", programs="amd64", git="exit 128")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex((self.folder / "command").read_text(), r"REVISION=unknown .*SOURCE_DATE_EPOCH=\d+ ")

    def test_each_image_has_its_own_tag_and_the_commands_name_it(self) -> None:
        tags = set()
        for code in (b"one", b"another"):
            said = self.build("amd64", programs="amd64", code=code).stdout
            tag = (self.folder / "out/tag").read_text().strip()
            self.assertRegex(tag, rf"^{(stand_in.ROOT / 'VERSION').read_text().strip()}-[0-9a-f]{{12}}$")
            self.assertEqual((self.folder / "names").read_text().split(), [f"stowage:{tag}"] * 2)
            self.assertRegex(said, f"skopeo copy docker-archive:.* docker://registry.example.com/team/stowage:{tag}\n")
            self.assertIn(f"--set image.registry=registry.example.com/team,image.tag={tag},image.digest=\n", said)
            tags.add(tag)
        self.assertEqual(len(tags), 2)

    def test_the_printed_push_keeps_the_digest_of_dockers_oci_archives(self) -> None:
        for store in ("classic", "containerd"):
            with self.subTest(store):
                convert = f'"{sys.executable}" "{stand_in.ROOT}/tests/image/docker_archive.py" {store} "$1"'
                done = self.build("arm64", programs="arm64", after_save=convert)
                self.assertIn("skopeo copy --all --preserve-digests oci-archive:", done.stdout, done.stderr)
                if not shutil.which("skopeo"):
                    self.skipTest("skopeo is not installed. Run: make deps")
                push = next(shlex.split(line) for line in done.stdout.splitlines() if "skopeo copy" in line)
                subprocess.run([*push[:-1], f"oci:{self.folder}/pushed:tag"], check=True, capture_output=True)
                digest = (self.folder / "out/digest").read_text().strip()
                self.assertTrue((self.folder / "pushed/blobs" / digest.replace(":", "/")).exists())

    def assert_refused(self, done: subprocess.CompletedProcess[str], reason: str) -> None:
        self.assertEqual(done.returncode, 1)
        self.assertIn(reason, done.stderr)
        self.assertEqual(list((self.folder / "out").iterdir()), [])

    def test_an_image_that_says_another_architecture_is_refused(self) -> None:
        self.assert_refused(
            self.build("arm64", programs="arm64", label="amd64"), "the image says that it is for amd64, not for arm64"
        )

    def test_an_image_with_programs_of_another_architecture_is_refused(self) -> None:
        self.assert_refused(
            self.build("amd64", programs="arm64"), "/usr/bin/stowage-scheduler is a program for arm64, not for amd64"
        )

    def test_podman_shows_the_progress_and_the_errors_of_the_compiler(self) -> None:
        self.assert_refused(
            self.build("amd64", programs="amd64", builder="podman"),
            "[1/2] Building\nmain.cc:1: error: expected a name\n",
        )


if __name__ == "__main__":
    unittest.main(verbosity=2)
