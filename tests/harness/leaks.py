"""Finds passwords where others can read them."""

import base64
import json
import os
import pathlib
import stat
import urllib.parse
from collections.abc import Iterable, Iterator


def leaks(passwords: Iterable[str], audit_log: pathlib.Path, *folders: pathlib.Path) -> list[str]:
    """Returns a line for each password in the audit log, or in a file below the folders that others can read.

    The folders stand for /tmp and the reader's clone, so they count as open whatever their own mode is. Use random
    passwords of at least twelve characters.
    """
    spellings = {password: _spellings(password) for password in passwords}
    found = []
    for file in [audit_log, *(file for folder in folders for file in _open_files(folder))]:
        content = file.read_bytes()
        # The base64 program wraps its lines.
        texts = (content, content.replace(b"\n", b""), urllib.parse.unquote_to_bytes(content.replace(b"+", b" ")))
        found += [
            f"{file} contains the password {password}"
            for password, forms in spellings.items()
            if any(form in text for form in forms for text in texts)
        ]
    return found


def _spellings(password: str) -> set[bytes]:
    plain = password.encode()
    forms = {plain, json.dumps(password)[1:-1].encode()}
    # Within a longer text, the encoding depends on the offset, and its first and last group on the neighbours.
    for offset in range(3):
        rest = plain[offset:]
        forms.add(base64.b64encode(rest[: len(rest) // 3 * 3]))
    return forms


def _open_files(folder: pathlib.Path) -> Iterator[pathlib.Path]:
    for entry in os.scandir(folder):
        mode = entry.stat(follow_symlinks=False).st_mode
        if stat.S_ISDIR(mode) and mode & 0o011 and entry.name not in (".git", "build"):
            yield from _open_files(pathlib.Path(entry.path))
        elif stat.S_ISREG(mode) and mode & 0o044:
            yield pathlib.Path(entry.path)
