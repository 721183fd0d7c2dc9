#!/usr/bin/env python3
"""The build on a system without Debian's packages: it names what is missing, and goes on when everything is there."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent


class WithoutDpkg(unittest.TestCase):
    def setUp(self) -> None:
        self.bin = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("bash", "make", "c++", "cmake", "ninja", "git", "openssl"):
            (self.bin / name).symlink_to(shutil.which(name))
        self.script("python3", f'exec "{sys.executable}" "$@"')

    def script(self, name: str, line: str) -> None:
        (self.bin / name).unlink(missing_ok=True)
        (self.bin / name).write_text(f"#!/bin/sh\n{line}\n")
        (self.bin / name).chmod(0o755)

    def make(self, target: str) -> subprocess.CompletedProcess[str]:
        env = {name: value for name, value in os.environ.items() if name in ("HOME", "PYTHONPATH")} | {
            "PATH": str(self.bin)
        }
        return subprocess.run(["make", target], cwd=ROOT, env=env, capture_output=True, text=True, check=False)

    def test_goes_on_when_the_programs_are_there(self) -> None:
        done = self.make("check-deps")
        self.assertEqual((done.returncode, done.stderr), (0, ""))

    def test_names_the_missing_programs(self) -> None:
        for name in ("ninja", "c++"):
            (self.bin / name).unlink()
        done = self.make("check-deps")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("Programs are missing: g++ ninja-build (", done.stderr)

    def test_names_an_old_cmake(self) -> None:
        self.script("cmake", "echo cmake version 3.22.1")
        done = self.make("check-deps")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("CMake 3.25 or newer is needed; this is 3.22.1.", done.stderr)

    def test_names_a_python_that_cannot_run_the_scripts(self) -> None:
        self.script("python3", f'exec "{sys.executable}" -S -E "$@"')  # without installed packages
        done = self.make("check-deps")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(f"with PyYAML is needed, and {self.bin}/python3 is not that", done.stderr)

    def test_make_deps_does_not_claim_that_all_is_there(self) -> None:
        done = self.make("deps")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("libcpprest-dev", done.stdout)

    def test_cmake_names_all_missing_libraries_at_once(self) -> None:
        hidden = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in ("simdjson", "yaml-cpp", "CLI11")]
        done = subprocess.run(
            ["cmake", "-S", ROOT, "-B", self.bin / "build", "-G", "Ninja", *hidden],
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("Libraries are missing: simdjson, yaml-cpp, CLI11\n", done.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
