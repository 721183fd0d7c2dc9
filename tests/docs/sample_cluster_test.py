#!/usr/bin/env python3
"""The pages show what `kubectl stowage` prints for examples/sample-cluster. No cluster is needed.

A block of commands that names this file is run, and the text block behind it must be its output. A line `...` stands for any lines.
The terminal has 80 columns, and only commands may be longer.

tests/docs/sample_cluster_test.py BUILD
"""

import os
import pathlib
import re
import shlex
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
EXAMPLE = re.compile(
    r"<!-- run by tests/docs/sample_cluster_test.py -->\n```sh\nkubectl stowage (.*?)\n```\n\n```text\n(.*?)```",
    re.DOTALL,
)


class SampleCluster(unittest.TestCase):
    def test_the_pages_show_the_output(self):
        for page in "docs/guides/simulate.md", "docs/reference/prices.md", "docs/reference/right-size.md":
            examples = EXAMPLE.findall((ROOT / page).read_text())
            self.assertTrue(examples, page)
            for command, shown in examples:
                with self.subTest(page=page, command=command):
                    words = [BUILD / "cmd/kubectl-stowage/kubectl-stowage", *shlex.split(command.replace("\\\n", ""))]
                    done = subprocess.run(
                        words,
                        cwd=ROOT,
                        capture_output=True,
                        text=True,
                        check=False,
                        env={**os.environ, "COLUMNS": "80"},
                    )
                    pattern = "".join(
                        r"(?:.*\n)*" if line == "..." else re.escape(line) + "\n" for line in shown.splitlines()
                    )
                    self.assertTrue(re.fullmatch(pattern, done.stdout), f"it prints:\n{done.stdout}{done.stderr}")
                    self.assertEqual(
                        [
                            line
                            for line in done.stdout.splitlines()
                            if len(line) > 80 and not line.lstrip().startswith("kubectl ")
                        ],
                        [],
                    )


if __name__ == "__main__":
    unittest.main()
