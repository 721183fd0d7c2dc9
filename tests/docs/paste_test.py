#!/usr/bin/env python3
"""The shell in which the manual's blocks are tested is no kinder than a reader's, and misses no failure and no leak."""

import base64
import os
import pathlib
import sys
import tempfile
import unittest
import urllib.parse

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from harness.leaks import leaks
from harness.paste import Shell

PASSWORD = "correct+horse/battery staple"


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.shell = self.enterContext(Shell(os.environ, self.folder))


class Pasting(Case):
    def test_it_goes_on_after_an_error_and_reports_it(self):
        for line in (
            "cat absent",
            "cat absent &&\n  echo more",
            "cat absent | sort",
            "X=$(cat absent)",
            "(cat absent)",
        ):
            with self.subTest(line):
                pasted = self.shell.paste(f"{line}\necho last")
                self.assertEqual(pasted.failures, ["status 1: cat absent"])
                self.assertTrue(pasted.output.endswith("last\n"))

    def test_the_errors_of_the_shell_are_failures(self):
        for line in ("no-such-program", 'echo "${ABSENT:?}"', "cd absent", "sort <absent"):
            with self.subTest(line):
                pasted = self.shell.paste(f"{line}\necho last")
                self.assertEqual(len(pasted.failures), 1)
                self.assertTrue(pasted.output.endswith("last\n"))

    def test_a_condition_may_fail(self):
        self.shell.run("until cat \\\n  made; do touch made; done\ncat absent || echo none\nyes | head -1")
        self.shell.run("cat absent", may_fail="cat abs")

    def test_a_pipeline_has_the_status_of_its_last_command(self):
        self.assertIn("went on", self.shell.paste("cat absent | sort && echo went on").output)

    def test_an_unset_variable_is_empty_but_fails_a_run(self):
        self.assertEqual(self.shell.paste('echo "<$ABSENT>"').output, "<>\n")
        self.assertRaisesRegex(AssertionError, "ABSENT", self.shell.run, 'echo "$ABSENT"')

    def test_a_block_has_the_variables_of_those_before_it(self):
        self.shell.run("NAME=shop")
        self.assertEqual(self.shell.run('printf %s "$NAME"'), "shop")

    def test_a_command_can_be_made_to_fail(self):
        pasted = self.shell.paste("touch a && touch b\ntouch c", fail="touch a")
        self.assertEqual((pasted.commands, pasted.failures), (["touch a", "touch c"], []))
        self.assertEqual(os.listdir(self.folder), ["c"])
        self.assertRaisesRegex(AssertionError, "no command", self.shell.paste, "touch a", fail="mkdir")

    def test_a_block_may_not_close_the_shell(self):
        self.assertRaisesRegex(AssertionError, "closed the shell", self.shell.paste, "exit 0")

    def test_a_block_has_a_time_limit(self):
        self.assertRaisesRegex(AssertionError, "did not end", self.shell.paste, "tail -f /dev/null", limit=0.2)


class Leaks(Case):
    def test_each_encoding_is_found_in_the_audit_log(self):
        log = self.folder / "audit.log"
        encoded = [base64.b64encode(f"{before}{PASSWORD}!".encode()).decode() for before in ("", "a", "ab")]
        for text in (PASSWORD, urllib.parse.quote(PASSWORD), urllib.parse.quote_plus(PASSWORD), *encoded):
            with self.subTest(text):
                log.write_text(f'{{"requestURI":"/exec?command={text}"}}\n')
                self.assertEqual(len(leaks([PASSWORD, "another password"], log)), 1)

    def test_only_files_that_others_can_read_count(self):
        self.shell.run(f"""touch audit.log; P='{PASSWORD}'
            mkdir open; echo "$P" >open/leaked
            (umask 077; echo "$P" >private)
            echo "$P" >"$(mktemp -d -p .)/hidden"
            """)
        found = leaks([PASSWORD], self.folder / "audit.log", self.folder)
        self.assertEqual(found, [f"{self.folder}/open/leaked contains the password {PASSWORD}"])


if __name__ == "__main__":
    unittest.main()
