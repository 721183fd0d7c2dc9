"""What vulnerability scanners read in the image, as tests for any archive of it.

Trivy knows Debian only by /etc/debian_version, and in an SBOM by a package with the id SPDXRef-OperatingSystem*. It looks flaws up
by the source package, which it takes from sourceInfo. Syft, and so Grype, takes the source package from the purl.
If trivy is on the PATH, it lists the packages too. That needs no network and no database of flaws.
"""

import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import urllib.parse
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent.parent / "scripts/image"))

import archive

SBOM = "usr/share/doc/stowage/sbom.spdx.json"
SOURCES = {"libc6": "glibc", "libcli11-dev": "cli11", "libssl-dev": "openssl"}
KERNEL_HEADERS = "linux-libc-dev"


def purl_qualifiers(package: dict[str, Any]) -> dict[str, str]:
    return dict(urllib.parse.parse_qsl(package["externalRefs"][0]["referenceLocator"].partition("?")[2]))


class Checks:
    """To be mixed into a TestCase that calls `read` in its setUpClass."""

    @classmethod
    def read(cls, path: pathlib.Path) -> None:
        cls.path, cls.files = path, archive.Image(path).files()
        cls.sbom = json.loads(cls.files[SBOM].content)
        cls.packages = {p["name"]: p for p in cls.sbom["packages"] if "externalRefs" in p}

    def debian_version(self) -> str:
        return self.files["etc/debian_version"].content.decode().strip()

    def source_of(self, name: str) -> tuple[str, str]:
        self.assertRegex(self.packages[name]["sourceInfo"], r"^built package from: \S+ \S+$")
        source, version = self.packages[name]["sourceInfo"].split()[-2:]
        return source, version

    def test_image_and_sbom_name_the_system(self) -> None:
        self.assertRegex(self.debian_version(), r"^\d+\.\d+$")
        systems = [p for p in self.sbom["packages"] if p["SPDXID"].startswith("SPDXRef-OperatingSystem")]
        self.assertEqual([(p["name"], p["versionInfo"]) for p in systems], [("debian", self.debian_version())])
        self.assertEqual(
            {purl_qualifiers(p)["distro"] for p in self.packages.values()},
            {"debian-" + self.debian_version().split(".")[0]},
        )

    def test_each_package_names_its_source_for_trivy_and_for_syft(self) -> None:
        self.assertEqual({name: self.source_of(name)[0] for name in SOURCES}, SOURCES)
        for name in self.packages.keys() - {KERNEL_HEADERS}:
            self.assertEqual(purl_qualifiers(self.packages[name])["upstream"], "@".join(self.source_of(name)))

    def test_sources_are_those_of_dpkg_s_entries(self) -> None:
        entries = {
            n.rpartition("/")[2]: f.content.decode()
            for n, f in self.files.items()
            if n.startswith("var/lib/dpkg/status.d/")
        }
        self.assertIn("libc6", entries)
        for name, entry in entries.items():
            # dpkg leaves out the source's name and version where they are the package's.
            source = re.search(r"^Source: (\S+)(?: \((\S+)\))?$", entry, re.MULTILINE) or (None, name, None)
            self.assertEqual(self.source_of(name), (source[1], source[2] or self.packages[name]["versionInfo"]))

    def test_the_kernel_is_no_source(self) -> None:
        self.assertNotIn("built package from", self.packages[KERNEL_HEADERS]["sourceInfo"])
        self.assertNotIn("upstream", purl_qualifiers(self.packages[KERNEL_HEADERS]))

    if shutil.which("trivy"):

        def test_trivy_finds_system_and_sources(self) -> None:
            folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
            (folder / "sbom.spdx.json").write_bytes(self.files[SBOM].content)
            # Trivy reads OCI's layout only from a folder.
            subprocess.run(["tar", "-xf", self.path, "--one-top-level=image"], cwd=folder, check=True)
            image = folder / "image" if (folder / "image/index.json").exists() else self.path
            wanted = [(name, *self.source_of(name)) for name in self.packages.keys() - {KERNEL_HEADERS}]
            for target in (["image", "--input", image], ["sbom", folder / "sbom.spdx.json"]):
                with self.subTest(target[0]):
                    system, sources = trivy_lists(target, folder)
                    self.assertEqual((system.get("Family"), system.get("Name")), ("debian", self.debian_version()))
                    self.assertCountEqual([s for s in sources if s[0] != KERNEL_HEADERS], wanted)
                    self.assertNotIn("linux", {source for _, source, _ in sources})


def trivy_lists(target: list[Any], cache: pathlib.Path) -> tuple[dict[str, str], list[tuple[str, str, str]]]:
    """(system, [(package, source, the source's version)]). Trivy's scanner of licences needs no database."""
    done = subprocess.run(
        [
            "trivy",
            *target,
            "--scanners=license",
            "--list-all-pkgs",
            "--format=json",
            f"--cache-dir={cache}",
            "--skip-db-update",
            "--skip-java-db-update",
            "--offline-scan",
            "--skip-version-check",
            "--disable-telemetry",
        ],
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode:
        raise AssertionError(done.stderr)
    report, sources = json.loads(done.stdout), []
    for package in (
        p for result in report.get("Results", []) if result["Class"] == "os-pkgs" for p in result.get("Packages", [])
    ):
        epoch = f"{package['SrcEpoch']}:" if "SrcEpoch" in package else ""
        release = f"-{package['SrcRelease']}" if "SrcRelease" in package else ""
        sources.append((package["Name"], package["SrcName"], epoch + package["SrcVersion"] + release))
    return report["Metadata"].get("OS", {}), sources
