#!/usr/bin/env python3
"""What scanners read in an image that closure.sh makes of stand-in programs. Needs Debian and the build's packages, and no root."""

import os
import pathlib
import tempfile
import unittest

import scanners
import stand_in


class Scanners(scanners.Checks, unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="stowage-sbom.")))
        stand_in.run(
            stand_in.ROOT / "scripts/image/closure.sh",
            stand_in.build(folder),
            folder / "root",
            env=os.environ | stand_in.ENVIRONMENT,
        )
        stand_in.write_archive(
            folder / "root", stand_in.run("dpkg", "--print-architecture").strip(), folder / "image.tar"
        )
        cls.read(folder / "image.tar")
        cls.zones = (folder / "root/usr/share/zoneinfo").resolve()

    def test_has_time_zones_and_names_their_package(self) -> None:
        self.assertEqual((self.zones / "Europe/Berlin").read_bytes()[:4], b"TZif")
        self.assertEqual(
            [p for p in self.zones.rglob("*") if not p.exists() or self.zones not in p.resolve().parents], []
        )
        self.assertEqual(self.source_of("tzdata")[0], "tzdata")

    def test_a_source_s_version_keeps_its_epoch(self) -> None:
        self.assertRegex(" ".join(self.source_of("zlib1g")), r"^zlib \d+:")


if __name__ == "__main__":
    unittest.main(verbosity=2)
