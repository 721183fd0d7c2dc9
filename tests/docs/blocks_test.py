#!/usr/bin/env python3
"""No block of the manual harms a reader who pastes it. This includes the blocks that no test cluster can run.

The programs are stubs that succeed, so the test needs no cluster. The backup guide has its own test, with real data.
"""

import os
import pathlib
import re
import shutil
import sys
import tempfile
import unittest
from typing import NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "scripts/lint"), str(ROOT / "tests")]
from harness.paste import Shell
from losses import destructive

import docs

PAGES = [ROOT / "README.md", *sorted(path for path in (ROOT / "docs").rglob("*.md") if path.name != "backups.md")]
# The stubs of other programs do nothing. These must work, because redirections and conditions depend on them.
REAL_PROGRAMS = {"mkdir": "mkdir -p", "mktemp": "mktemp", "grep": "grep", "sleep": "sleep"}
EXAMPLE_NAME = re.compile(r"[ /=](web|shop|db|wiki|hello|report|dev)\b|name: (web|shop|db)\b")
OWN_NAMESPACE = re.compile(r"(-n|--namespace|namespace)[ =]stowage-|--pod-selector=app=stowage-")


class Block(NamedTuple):
    place: str
    heading: str
    text: str

    def commands(self) -> list[str]:
        """The simple commands as they are written, with the text of their here-documents."""
        text = re.sub(r"<<'YAML'.*?\nYAML", lambda found: found[0].replace("\n", " "), self.text, flags=re.DOTALL)
        text = re.sub(r"\\\n|\s#.*", "", text)
        return [command.strip(" (") for command in re.split(r"\n|&&|\|\|?|; ", text) if command.strip()]

    def is_destructive(self) -> bool:
        return any(destructive(command) for command in self.commands())


def blocks() -> list[Block]:
    found = []
    for page in map(docs.Page, PAGES):
        for number, language, _, lines in page.blocks:
            if language == "sh":
                headings = [text for line, text in page.prose if line < number and text.startswith("#")]
                found.append(Block(f"{page.path.relative_to(ROOT)}:{number}", headings[-1], "\n".join(lines)))
    return found


BLOCKS = blocks()


class Blocks(unittest.TestCase):
    def assert_none(self, faults: list[str]) -> None:
        if faults:
            self.fail("\n".join(["", *faults]))

    def test_nothing_is_deleted_or_overwritten_after_a_failure(self):
        faults = [f"{block.place}: {harm}" for block in BLOCKS if block.is_destructive() for harm in harms(block)]
        self.assert_none(faults)

    def test_examples_change_objects_only_in_their_own_namespaces(self):
        changes = re.compile(r"kubectl (create|run|label|annotate|stowage switchover)|helm install")
        faults = [
            f"{block.place}: {command}"
            for block in BLOCKS
            for command in block.commands()
            if (destructive(command) or changes.match(command))
            and command.startswith(("kubectl", "helm"))
            and "--dry-run" not in command
            and EXAMPLE_NAME.search(command)
            and not OWN_NAMESPACE.search(command)
        ]
        self.assert_none(faults)

    def test_no_loop_deletes_and_no_command_deletes_all_groups(self):
        sweeping = r"\bdo\b.*(kubectl delete|--delete-claims).*\bdone\b|kubectl delete [^\n]*--all\b"
        faults = [block.place for block in BLOCKS if re.search(sweeping, block.text, re.DOTALL)]
        self.assert_none(faults)

    def test_a_cleanup_has_its_own_heading(self):
        cleanup = r"kubectl delete (namespace|pvc|crd|deployment)|helm uninstall"
        faults = [
            block.place
            for block in BLOCKS
            if re.search(cleanup, block.text) and not re.search("Remove|Uninstall", block.heading)
        ]
        self.assert_none(faults)

    def test_no_secret_is_an_argument(self):
        secret = r"\$\{?\w*(TOKEN|PASSWORD)"
        faults = [block.place for block in BLOCKS if re.search(secret, re.sub(r'<<<"[^"]*"', "", block.text))]
        self.assert_none(faults)

    def test_files_that_can_hold_secrets_are_private(self):
        # The pods of a cluster can have passwords in their environment variables.
        saves = re.compile(r"(helm get \w+|kubectl get \S*\b(secrets?|pods)[, ])[^<]*> ?[\"\w~]")
        faults = [
            block.place
            for block in BLOCKS
            if any(saves.match(command) for command in block.commands()) and "umask 077" not in block.text
        ]
        self.assert_none(faults)


def harms(block: Block) -> list[str]:
    """Pastes the block once without a failure, and then once for each of its commands, which fails."""
    with tempfile.TemporaryDirectory() as name, Shell({**os.environ, "HOME": name}, pathlib.Path(name)) as shell:
        folder = pathlib.Path(name)
        stubs = folder / "stubs"
        stubs.mkdir()
        for word in set(re.findall(r"[a-z][\w-]*", block.text)) - {"true", "false"}:
            program, *flags = REAL_PROGRAMS.get(word, "true").split()
            (stubs / word).write_text(f'#!/bin/sh\nexec {shutil.which(program)} {" ".join(flags)} "$@"\n')
            (stubs / word).chmod(0o755)
        shell.run(f"PATH={stubs} TMPDIR={folder}")
        whole = shell.paste(block.text, limit=60)
        # A reader may paste a block into a new terminal, where the variables of earlier blocks are unset.
        assigned = set(re.findall(r"(\w+)=", block.text)) | {"TMPDIR", "HOME"}
        assigned |= {word for words in re.findall(r"(?:for|read -r) ([\w ]+)", block.text) for word in words.split()}
        unset = set(re.findall(r"\$\{?([A-Za-z]\w*)\b(?!:\?)", block.text)) - assigned
        found = [f"${variable} may be unset" for variable in sorted(unset)] + whole.failures
        # The failure of a command before || or after ! is an answer to a question.
        questions = re.findall(r"^\s*(?:! (\w+ \S+)|(\w+ \w+).*\|\|)", block.text, re.MULTILINE)
        for command in dict.fromkeys(whole.commands):
            if not any(command.startswith(negated or asked) for negated, asked in questions):
                ran = shell.paste(block.text, fail=command, limit=60).commands
                failed = next(index for index, other in enumerate(ran) if command in other)
                # A namespace that the block has just created contains nothing of the reader's.
                new = re.findall(r"kubectl create namespace (\S+)", "\n".join(ran[:failed]))
                found += [
                    f"`{later}` runs after `{command}` failed"
                    for later in ran[failed + 1 :]
                    if destructive(later) and not any(f"-n {namespace} " in later for namespace in new)
                ]
        return found


if __name__ == "__main__":
    unittest.main()
