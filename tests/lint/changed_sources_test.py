#!/usr/bin/env python3
"""scripts/lint/changed_sources.py, on a repository of its own."""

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
        git(self.root, "init", "--initial-branch=main")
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

    def test_the_base_is_the_main_branch_or_the_upstream_or_given(self) -> None:
        self.assertEqual(base_of(self.root), self.first)
        second = self.commit("2026-01-05T12:00:00Z", {"a.cc": "x\n"})
        git(self.root, "switch", "--create", "topic")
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

    def test_a_fresh_clone_has_no_changes(self) -> None:
        self.commit("2026-01-01T12:01:00Z", {"a.cc": "x\n"})
        for depth in (1, 10):
            clone = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
            self.assertRaisesRegex(SystemExit, "Run it in a clone", base_of, clone)
            git(clone, "clone", f"--depth={depth}", self.root.as_uri(), ".")
            self.assertEqual(changed_lines(clone, base_of(clone)), {})

    def changed_among(self, edits: list[tuple[str, str]]) -> list[tuple[str, str]]:
        base = self.commit("2026-01-02T12:00:00Z", {f"{i}.h": old + "\n" for i, (old, _) in enumerate(edits)})
        self.commit("2026-01-03T12:00:00Z", {f"{i}.h": new + "\n" for i, (_, new) in enumerate(edits)})
        return [edits[int(path.stem)] for path in changed_lines(self.root, base)]

    def test_a_changed_comment_is_no_change(self) -> None:
        edits = [
            ("// old\nint a;", "// It's new,\n// and longer.\nint a;"),
            ("int\n    a;  // old", "/* new */\nint a;"),
            ("int a = 1'000;  // it's old", "int a = 1'000;  // new, isn't it"),
            ("#include <map>  // old", "#include <map>"),
            ("// old\nf(/*a=*/1);  // NOLINT", "// new\nf(/*a=*/1);  // NOLINT"),
        ]
        self.assertEqual(self.changed_among(edits), [])

    def test_literals_and_the_comments_that_clang_tidy_reads_are_code(self) -> None:
        edits = [
            ("int a;  // old", "int b;  // new"),
            ("int a;", "// int a;"),
            ("// old\nint a;", "// new \\\nint a;"),
            ('f("http://a");', 'f("http://b");'),
            ('f("a b");', 'f("a  b");'),
            ('f(\'"\', "//a");', 'f(\'"\', "//b");'),
            ('R"x(")" // a\n)x"', 'R"x(")" // b\n)x"'),
            ("#define A\nb", "#define A b"),
            ("f(/*a=*/1);", "f(/*b=*/1);"),
            ("f();  // NOLINT", "f();"),
            ("f();  // NOLINT", "f();\n// NOLINT"),
            ("// NOLINTNEXTLINE\nf();", "// NOLINTNEXTLINE\n// why\nf();"),
        ]
        self.assertCountEqual(self.changed_among(edits), edits)

    def test_a_header_is_checked_with_one_source(self) -> None:
        a, b, header, alone = (pathlib.Path(name) for name in ("a.cc", "b.cc", "b.h", "alone.h"))
        includes = {a: {a, header, alone}, b: {b, header}}
        self.assertEqual(sources_for([header], includes), [b])
        self.assertEqual(sources_for([header, a], includes), [a])
        self.assertEqual(sources_for([alone, header], includes), [a])


if __name__ == "__main__":
    unittest.main(verbosity=2)
