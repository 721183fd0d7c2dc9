#!/usr/bin/env python3
"""Which programs the benchmarks run, and what `make bench-cluster BEFORE=...` says of two builds."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(ROOT / "bench/cluster"))
import earlier
import pairs


def side(*values, failures=()):
    """A run per value, in turns from the first; None: that run failed."""
    runs = [{"turn": turn, "rss_mb": value} for turn, value in enumerate(values) if value is not None]
    return {"runs": runs, "failures": list(failures)}


class Difference(unittest.TestCase):
    def test_is_the_median_of_the_pairs_and_not_that_of_the_sides(self):
        # The machine was busy in the second turn, for both.
        before, now = side(100.0, 200.0, 110.0), side(101.0, 204.0, 112.2)
        self.assertAlmostEqual(pairs.difference(before["runs"], now["runs"], "rss_mb"), 2.0)
        self.assertEqual(pairs.cell(before, now, "rss_mb", 1), "110.0 : 112.2 (+2.0 %)")

    def test_takes_no_pair_with_a_run_that_failed(self):
        before, now = side(None, 100.0), side(500.0, 90.0)
        self.assertAlmostEqual(pairs.difference(before["runs"], now["runs"], "rss_mb"), -10.0)
        self.assertIsNone(pairs.difference(side(None, 100.0)["runs"], side(100.0, None)["runs"], "rss_mb"))

    def test_names_the_build_that_failed(self):
        result = {
            "nodes": 10,
            "pods": 5,
            "workload": "plain",
            "schedulers": {"earlier": side(100.0), "stowage": side(None, failures=["bound 4 of 5 pods"])},
        }
        text = pairs.markdown([result])
        self.assertIn("not failed : failed", text)
        self.assertIn("present build failed: bound 4 of 5 pods", text)


class SingleParts(unittest.TestCase):
    def test_make_bench_leaves_out_programs_that_need_arguments(self):
        with tempfile.TemporaryDirectory() as build:
            folder = pathlib.Path(build, "bench")
            folder.mkdir()
            for name, code in (("decode_bench", 0), ("packing_quality", 2), ("transport_bench", 0)):
                (folder / name).write_text(f"#!/bin/sh\nexit {code}\n")
                (folder / name).chmod(0o755)
            done = subprocess.run([ROOT / "scripts/bench.sh", build], check=False, capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stdout), (0, "== decode_bench\n== transport_bench\n"))


class EarlierBuild(unittest.TestCase):
    def test_may_be_a_program(self):
        self.assertEqual(earlier.program(sys.executable, ROOT), pathlib.Path(sys.executable).resolve())

    def test_is_refused_when_it_is_neither_program_nor_revision(self):
        with self.assertRaisesRegex(SystemExit, "BEFORE: no-such-thing is neither a program nor a git revision"):
            earlier.program("no-such-thing", ROOT)


if __name__ == "__main__":
    unittest.main()
