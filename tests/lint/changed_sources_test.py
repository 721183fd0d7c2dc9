#!/usr/bin/env python3
"""scripts/lint/changed_sources.py, on a repository of its own."""

import contextlib
import io
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
import unittest.mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent.parent / "scripts/lint"))
from changed_sources import base_of, changed_lines, git, sources_for


class ChangedSources(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(unittest.mock.patch.dict(os.environ, STOWAGE_TIDY_BASE=""))
        git(self.root, "init")
        self.first = self.commit(
            "2026-01-01T12:00:00Z", {"a.cc": "1\n2\n3\n", "b.cc": "1\n", "moved.cc": "some\nlines\n"}
        )

    def commit(self, date: str, files: dict[str, str]) -> str:
        for name, text in files.items():
            (self.root / name).write_text(text)
        git(self.root, "add", ".")
        subprocess.run(
            [
                "git",
                "-c",
                "user.name=test",
                "-c",
                "user.email=test@example.test",
                "-c",
                "commit.gpgSign=false",
                "commit",
                "-qm",
                "x",
            ],
            cwd=self.root,
            env=os.environ | {"GIT_COMMITTER_DATE": date},
            check=True,
        )
        return git(self.root, "rev-parse", "HEAD")

    def test_the_base_is_the_day_before_head_or_the_upstream_or_given(self) -> None:
        self.assertEqual(base_of(self.root), self.first)
        second = self.commit("2026-01-05T12:00:00Z", {"a.cc": "x\n"})
        third = self.commit("2026-01-06T11:00:00Z", {"a.cc": "y\n"})
        git(self.root, "branch", "published")
        self.commit("2026-01-06T13:00:00Z", {"a.cc": "z\n"})
        self.assertEqual(base_of(self.root), second)
        git(self.root, "branch", "--set-upstream-to=published")
        self.assertEqual(base_of(self.root), third)
        os.environ["STOWAGE_TIDY_BASE"] = "HEAD~3"
        self.assertEqual(base_of(self.root), self.first)
        os.environ["STOWAGE_TIDY_BASE"] = "mian"
        self.assertRaisesRegex(SystemExit, "mian is not a commit", base_of, self.root)

    def test_changed_lines_leave_out_moved_files(self) -> None:
        git(self.root, "config", "color.ui", "always")
        git(self.root, "config", "diff.external", "true")
        git(self.root, "mv", "moved.cc", "there.cc")
        self.commit("2026-01-02T12:00:00Z", {"a.cc": "1\nx\ny\n3\nz\n"})
        self.commit("2026-01-03T12:00:00Z", {"b.cc": "x\n", "notes.md": "x\n"})
        (self.root / "new.h").write_text("1\n2\n")
        self.assertEqual(
            [(path.name, lines) for path, lines in changed_lines(self.root, self.first).items()],
            [("new.h", [(1, 2)]), ("a.cc", [(2, 3), (5, 5)]), ("b.cc", [(1, 1)])],
        )

    def test_a_deleted_line_is_a_change_and_a_deleted_file_is_none(self) -> None:
        (self.root / "a.cc").write_text("1\n2\n")
        (self.root / "b.cc").unlink()
        self.assertEqual(changed_lines(self.root, self.first), {self.root / "a.cc": [(2, 2)]})

    def test_a_missing_history_is_named(self) -> None:
        self.commit("2026-01-05T12:00:00Z", {"a.cc": "x\n"})
        shallow = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.assertRaisesRegex(SystemExit, "Run it in a clone", base_of, shallow)
        git(shallow, "clone", "--depth=1", self.root.as_uri(), ".")
        with contextlib.redirect_stdout(io.StringIO()) as said:
            base_of(shallow)
        self.assertIn("git fetch --unshallow", said.getvalue())

    def test_a_header_is_checked_with_one_source(self) -> None:
        a, b, header, alone = (pathlib.Path(name) for name in ("a.cc", "b.cc", "b.h", "alone.h"))
        includes = {a: {a, header, alone}, b: {b, header}}
        self.assertEqual(sources_for([header], includes), [b])
        self.assertEqual(sources_for([header, a], includes), [a])
        self.assertEqual(sources_for([alone, header], includes), [a])


if __name__ == "__main__":
    unittest.main(verbosity=2)
