#!/usr/bin/env python3
"""scripts/hardened.py names what a program lacks: small programs are built as releases are, and with one flag less each."""
import pathlib
import platform
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(ROOT / "scripts"))
# Found by the path that was set above, hence not among the first.
import hardened  # noqa: E402

INTEL = platform.machine() == "x86_64"
# A copy whose length only the running program knows, and functions enough to be called by their addresses.
SOURCE = """
#include <cstdio>
#include <cstring>
template <int N> int f(int n) { return n * N + 1; }
template <int... N> int call(int n, std::integer_sequence<int, N...>) {
  int (*volatile all[])(int) = {f<N>...};
  return all[n % sizeof...(N)](n);
}
int main(int count, char** words) {
  char text[16];
  std::strcpy(text, words[0]);
  std::puts(text);
  return call(count, std::make_integer_sequence<int, 200>());
}
"""
FLAGS = ["-O2", "-fPIE", "-fstack-protector-strong", "-U_FORTIFY_SOURCE", "-D_FORTIFY_SOURCE=3", "-pie", "-Wl,-z,relro,-z,now"]
FLAGS += ["-fcf-protection=full", "-Wl,-z,shstk"] if INTEL else []


class Hardened(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.source, cls.program = pathlib.Path(folder.name) / "a.cc", pathlib.Path(folder.name) / "a"
        cls.source.write_text("#include <utility>\n" + SOURCE)

    def missing(self, *changes):
        flags = list(FLAGS)
        for old, new in changes:
            flags[flags.index(old)] = new
        subprocess.run(["g++", *flags, self.source, "-o", self.program], check=True, capture_output=True)
        return hardened.missing(self.program)

    def test_what_is_built_as_releases_are_lacks_nothing(self):
        self.assertEqual(self.missing(), [])

    def test_a_static_program_lacks_nothing(self):
        self.assertEqual(self.missing(("-pie", "-static-pie")), [])

    def test_each_flag_is_missed(self):
        cases = [
            ("position-independent code", ("-pie", "-no-pie"), ("-fPIE", "-fno-pie")),
            ("stack protectors", ("-fstack-protector-strong", "-fno-stack-protector")),
            ("_FORTIFY_SOURCE", ("-D_FORTIFY_SOURCE=3", "-D_FORTIFY_SOURCE=0")),
            ("read-only relocations", ("-Wl,-z,relro,-z,now", "-Wl,-z,relro,-z,lazy")),
            ("read-only relocations", ("-Wl,-z,relro,-z,now", "-Wl,-z,norelro,-z,now")),
            ("a stack that is not executed", ("-O2", "-Wl,-z,execstack")),
            ("no search path for libraries of its own", ("-O2", "-Wl,-rpath,/tmp")),
        ]
        if INTEL:
            cases += [("the mark for shadow stacks", ("-Wl,-z,shstk", "-O2")),
                      ("places for indirect branches to land", ("-fcf-protection=full", "-fcf-protection=none"))]
        for what, *changes in cases:
            with self.subTest(changes):
                self.assertIn(what, self.missing(*changes))


if __name__ == "__main__":
    unittest.main(verbosity=1)
