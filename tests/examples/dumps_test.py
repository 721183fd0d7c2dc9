#!/usr/bin/env python3
"""Tests examples/backup/dumps.sh, which names, keeps and chooses the dumps of the database recipes."""

import concurrent.futures
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "examples/backup/dumps.sh"
OLD = [f"2020010{day}T000000Z.db" for day in (1, 2, 3)]
WRITE = 'echo new > "$1"'


class Dumps(unittest.TestCase):
    shell = ("sh", "-u")

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="my [dumps] ")))
        self.add(*OLD)

    def add(self, *names: str) -> None:
        for name in names:
            (self.folder / name).write_text("old\n")

    def files(self) -> list[str]:
        return sorted(file.name for file in self.folder.iterdir() if file.name != ".lock")

    def call(self, command: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [*self.shell, "-c", f'. "$0"; {command}', SCRIPT],
            env={"PATH": os.environ["PATH"], "BACKUP_DIR": str(self.folder), **variables},
            capture_output=True,
            text=True,
            check=False,
            start_new_session=True,
        )

    def take(self, body: str = WRITE, keep: str = "2") -> subprocess.CompletedProcess[str]:
        return self.call(f"dump() {{ {body}; }}; take_dump db dump", KEEP=keep)

    def test_the_newest_dumps_are_kept(self) -> None:
        self.assertEqual(self.take().returncode, 0)
        older, new = self.files()
        self.assertEqual(older, OLD[-1])
        self.assertEqual((self.folder / new).read_text(), "new\n")

    def contents_after(self, *identities: str) -> list[str]:
        for identity in identities:
            done = self.take(f'echo {identity} > "$1"; printf "%s\\n" {identity} > "$1.identity"', keep="1")
            self.assertEqual(done.returncode, 0, done.stderr)
        return [file.read_text().strip() for file in sorted(self.folder.glob("*.db"))]

    def test_the_last_dump_of_a_recreated_database_is_kept_until_it_is_released(self) -> None:
        self.assertEqual(self.contents_after("a b", "b c", "x y", "y z"), ["b c", "y z"])
        next(self.folder.glob("*.keep")).unlink()
        self.assertEqual(self.contents_after("z"), ["z"])

    def test_a_database_that_is_recreated_every_day_does_not_fill_the_claim(self) -> None:
        self.assertEqual(self.contents_after(*"abcde"), [*"bcde"])

    def test_the_last_dump_of_an_emptied_database_is_kept(self) -> None:
        self.assertEqual(self.contents_after("a b c d", "a", "a"), ["a b c d", "a"])

    def test_a_much_larger_dump_without_an_identity_is_kept(self) -> None:
        (self.folder / OLD[-1]).write_text("much data")
        self.assertEqual(self.contents_after("a"), ["much data", "a"])

    def test_other_files_are_neither_counted_nor_deleted(self) -> None:
        others = ["20190101T000000Z.rdb", "20190101T000000Z.db.gz", "before-upgrade.db"]
        self.add(*others)
        self.take()
        self.assertLess({*others, OLD[-1]}, set(self.files()))

    def test_the_new_dump_is_kept_beside_one_from_the_future(self) -> None:
        self.add("99990101T000000Z.db")
        self.take(keep="1")
        self.assertEqual([(self.folder / name).read_text() for name in self.files()], ["new\n"])

    def test_a_failed_dump_fails_and_deletes_nothing(self) -> None:
        for body in (f"{WRITE}; false; true", f"{WRITE}; return 3", f"{WRITE}; exit 1", ': > "$1"', "exit 0"):
            with self.subTest(body):
                self.assertNotEqual(self.take(body, keep="1").returncode, 0)
                self.assertEqual(self.files(), OLD)

    def test_the_file_of_a_killed_job_is_never_chosen_and_is_removed_later(self) -> None:
        self.take(f"{WRITE}; kill -KILL 0")
        self.assertEqual(self.files(), [".partial", *OLD])
        self.assertEqual(self.call("chosen_dump db").stdout, f"{self.folder / OLD[-1]}\n")
        self.take()
        self.assertEqual(self.files()[:-1], OLD[-1:])

    def test_two_jobs_at_once_write_two_dumps(self) -> None:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            self.assertEqual([done.returncode for done in pool.map(self.take, [WRITE, WRITE])], [0, 0])
        self.assertEqual([(self.folder / name).read_text() for name in self.files()], ["new\n"] * 2)

    def take_from(self, service: str, body: str = WRITE) -> subprocess.CompletedProcess[str]:
        return self.call(f"dump() {{ {body}; }}; take_dump db dump {service}", KEEP="1")

    def test_a_backup_into_the_claim_of_another_group_fails(self) -> None:
        self.assertEqual(self.take_from("shop-0-primary").returncode, 0)
        before = self.files()
        for service in ("shop-0-0-primary", "db-0-peers", "db-0-primary.shop.svc"):
            with self.subTest(service):
                done = self.take_from(service)
                self.assertEqual((done.returncode, self.files()), (1, before))
                self.assertIn("the dumps of the group shop,", done.stderr)
        self.assertEqual(self.take_from("shop-0-primary.shop.svc").returncode, 0)

    def test_a_failed_backup_does_not_take_over_an_older_claim(self) -> None:
        self.assertNotEqual(self.take_from("db-0-primary", "false").returncode, 0)
        self.assertEqual(self.take_from("shop-0-primary").returncode, 0)

    def test_the_dump_of_another_group_is_not_chosen(self) -> None:
        older = self.call("chosen_dump db", SOURCE_GROUP="db")
        self.assertEqual(older.stdout, f"{self.folder / OLD[-1]}\n")
        self.assertIn("does not name its group", older.stderr)
        self.take_from("shop-0-primary")
        other = self.call("chosen_dump db", SOURCE_GROUP="db")
        self.assertEqual((other.returncode, other.stdout), (1, ""))
        own = self.call("chosen_dump db", SOURCE_GROUP="shop")
        self.assertEqual((own.returncode, own.stderr), (0, ""))

    def test_a_bad_number_to_keep_is_refused(self) -> None:
        for keep in ("", "0", "00", "-1", "1.5", "seven", "1 2", "9" * 30):
            with self.subTest(keep):
                done = self.take(keep=keep)
                self.assertEqual((done.returncode, self.files()), (1, OLD))
                self.assertIn("KEEP must be a number", done.stderr)

    def test_a_dump_is_chosen_by_its_name_or_path(self) -> None:
        for wanted in (OLD[0], str(self.folder / OLD[0])):
            self.assertEqual(self.call("chosen_dump db", DUMP=wanted).stdout, f"{self.folder / OLD[0]}\n")

    def test_no_other_dump_replaces_a_missing_one(self) -> None:
        for done, text in (
            (self.call("chosen_dump db", DUMP="typo.db"), OLD[0]),
            (self.call("chosen_dump rdb"), "has no dump"),
        ):
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn(text, done.stderr)


class DumpsInBash(Dumps):
    shell = ("bash", "--norc", "-euo", "pipefail")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
