#!/usr/bin/env python3
"""Runs the C++ and Go lints with their real tools on a small repository. `make lint` runs this test."""

import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
FINDING = "int* none() { return 0; }\n"


class Repository(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for name in (".clang-tidy", "scripts/lint/go.sh", "scripts/lib/common.sh", "tests/controlplane/go.mod"):
            shutil.copy(ROOT / name, self.write(name, ""))
        self.write("tests/old_test.cc", FINDING.replace("none", "old").join("\n\n"))
        for words in (
            "init",
            "add .",
            "-c user.name=test -c user.email=test@example.test -c commit.gpgSign=false commit -m x",
        ):
            self.expect(0, "git", *words.split())

    def write(self, name: str, text: str) -> pathlib.Path:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def expect(self, status: int, *words: object) -> str:
        env = os.environ | {
            "STOWAGE_CACHE": f"{self.root}/cache",
            "STOWAGE_TIDY_BASE": "HEAD",
            "STOWAGE_TIDY_BATCH": "64",
        }
        done = subprocess.run(words, cwd=self.root, env=env, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout


class Images(Repository):
    def test_an_image_needs_a_registry(self) -> None:
        for line in ("  image: &image %s", "- {name: db, image: %s}", '{"image":"%s"}', "kubectl run db --image=%s"):
            for image, status in (("db:1.2", 1), ("team/db:1.2", 1), ("docker.io/team/db:1.2", 0)):
                with self.subTest(line % image):
                    self.write("examples/db/group.yaml", line % image)
                    self.expect(status, ROOT / "scripts/lint/images.py")


class ClangTidy(Repository):
    def lint(self, status: int) -> str:
        entries = [
            {
                "directory": str(self.root),
                "file": str(path),
                "command": f"g++ -I{self.root}/lib -Wall -Werror -o {folder}.dir/x.o",
            }
            for folder in ("lib", "tests")
            for path in self.root.glob(f"{folder}/*.cc")
        ]
        self.write("build/compile_commands.json", json.dumps(entries))
        return self.expect(status, "python3", ROOT / "scripts/lint/clang_tidy.py", "build")

    def test_one_finding_among_many_sources_is_reported_until_it_is_fixed(self) -> None:
        for number in range(200):
            self.write(f"lib/{number}.cc", f"int number{number}() {{ return 1; }}\n")
        self.write("lib/77.cc", FINDING)
        self.assertIn(f"{self.root}/lib/77.cc:1:22: error: use nullptr", self.lint(1))
        self.assertIn("199 known to be clean", self.lint(1))
        self.write("lib/77.cc", "\n")
        self.lint(0)

    def test_a_changed_header_outdates_a_clean_result(self) -> None:
        self.write("lib/a.cc", '#include "a.h"\n')
        self.write("lib/a.h", "\n")
        self.lint(0)
        self.write("lib/a.h", "int _Reserved();\n")
        self.assertIn("lib/a.h:1:5: error", self.lint(1))

    def test_only_changed_lines_of_tests_count(self) -> None:
        self.write("tests/new_test.cc", "\n")
        self.write("tests/old_test.cc", (self.root / "tests/old_test.cc").read_text() + FINDING)
        output = self.lint(1)
        self.assertIn(f"{self.root}/tests/old_test.cc:4:", output)
        self.assertNotIn("old_test.cc:2:", output)

    def test_sources_with_clashing_names_are_checked_apart(self) -> None:
        for name in "ab":
            self.write(f"lib/{name}.cc", "int same() { return 1; }\n")
        self.lint(0)

    def test_a_source_in_a_batch_is_not_taken_for_a_header(self) -> None:
        for name in "ab":
            self.write(f"lib/{name}.cc", "namespace n { struct A; }\nusing n::A;\n")
        self.lint(0)

    def test_a_fallthrough_that_would_break_the_gcc_build_fails(self) -> None:
        self.write("lib/a.cc", "int f(int n) { switch (n) { case 0: ++n; default: return n; } }\n")
        self.assertIn("fall-through", self.lint(1))

    def test_a_source_outside_the_build_is_checked(self) -> None:
        self.write("examples/main.cc", FINDING)
        self.assertIn("examples/main.cc:1:", self.lint(1))

    def test_code_that_only_clang_accepts_fails(self) -> None:
        self.write("lib/a.cc", "void take(int* _Nonnull number);\n")
        self.assertIn("lib/a.cc:1:", self.lint(1))


class Go(Repository):
    def test_only_new_files_are_checked(self) -> None:
        source = 'package a\n\nimport "fmt"\n\nfunc {}() {{ fmt.Printf("%d", {}) }}\n'.format
        self.write("a/go.mod", "module a\n\ngo 1.21\n")
        self.write("scripts/lint/go_older.txt", "a/old.go\n")
        self.write("a/old.go", source(" Old", '"text"'))
        self.write("a/new.go", source("New", "1"))
        self.expect(0, "scripts/lint/go.sh")
        self.write("a/new.go", source(" New", "1"))
        self.assertIn("not formatted", self.expect(1, "scripts/lint/go.sh"))
        self.write("a/new.go", source("New", '"text"'))
        self.assertIn("new.go:5:", self.expect(1, "scripts/lint/go.sh"))


class FmtRanges(Repository):
    def test_join_needs_its_own_header(self) -> None:
        lint, call = ROOT / "scripts/lint/fmt_ranges.sh", 'auto text = fmt::join(names, ",");\n'
        self.write("lib/names.cc", "#include <fmt/format.h>\n" + call)
        self.assertIn("lib/names.cc calls fmt::join", self.expect(1, lint))
        self.write("lib/names.cc", "#include <fmt/ranges.h>\n" + call)
        self.expect(0, lint)


if __name__ == "__main__":
    unittest.main()
