"""Inspects and prepares this member's data directory while PostgreSQL is stopped."""

import contextlib
import json
import pathlib
import re
import shutil
import subprocess
import sys
import time
from typing import Any

from decision import DAMAGED

IN_PRODUCTION = 6  # The state that pg_control has while a primary is running.


def database(data: pathlib.Path) -> str:
    """Returns the system identifier, which is the first field of pg_control."""
    # pg_basebackup renames its manifest after its fsync. Until then, a power loss can damage any file.
    if (data / "backup_label").exists() and (data / "backup_manifest.tmp").exists():
        return DAMAGED
    control = data / "global/pg_control"
    if control.exists() and (identifier := int.from_bytes(control.read_bytes()[:8], sys.byteorder)):
        return str(identifier)
    return DAMAGED if any(data.glob("*")) else ""


def timeline(data: pathlib.Path) -> int:
    """Reads the names of the WAL segments, because pg_control learns of a failover only at a later checkpoint."""
    return max((int(segment.name[:8], 16) for segment in data.glob("pg_wal/" + "[0-9A-F]" * 24)), default=0)


def saved_settings(data: pathlib.Path) -> Any:
    """Returns Patroni's copy of the settings that patronictl edit-config changes."""
    try:
        return json.loads((data / "patroni.dynamic.json").read_text())
    except (FileNotFoundError, ValueError):
        return None


def record_group(data: pathlib.Path, group: str) -> None:
    """Lets a copy of this volume recognize that it is one. A full volume must not prevent the start."""
    if recorded_group(data) != group:
        with contextlib.suppress(OSError):
            data.with_name("group").write_text(group)


def recorded_group(data: pathlib.Path) -> str:
    record = data.with_name("group")
    return record.read_text() if record.exists() else ""


def outside_connections(data: pathlib.Path) -> list[str]:
    """Returns what PostgreSQL would use outside of the group as soon as it starts."""
    found = []
    # Without subscriptions, this file has only a magic number and a checksum.
    if any(origins.stat().st_size > 8 for origins in data.glob("pg_logical/replorigin_checkpoint")):
        found.append("subscriptions")
    archives = re.compile(rb"(?im)^[ \t]*archive_mode[ \t=']+(on|always|true|yes|1)\b")
    if any(archives.search(settings.read_bytes()) for settings in data.glob("postgresql*.conf")):
        found.append("WAL archive")
    return found


def prepare(data: pathlib.Path) -> None:
    # A restored directory may be writable for the group, which PostgreSQL refuses.
    if data.exists() and data.stat().st_mode & 0o027:
        data.chmod(0o700)
    # On a copy, this setting names the original's primary. Overwriting one byte also works on a full volume.
    for settings in data.glob("postgresql*.conf*"):
        for line in re.finditer(rb"(?im)^[ \t]*primary_conninfo\b", settings.read_bytes()):
            with settings.open("r+b") as file:
                file.seek(line.start())
                file.write(b"#")


def recover_as_standby(data: pathlib.Path, seconds: int) -> None:
    """Replays the WAL of a copy of a running primary without adding to it.

    Patroni's crash recovery would write WAL on the same timeline, so the copy would diverge from the other members.
    """
    control = data / "global/pg_control"
    if not control.exists() or int.from_bytes(control.read_bytes()[16:20], sys.byteorder) != IN_PRODUCTION:
        return
    (data / "standby.signal").touch()
    (data / "postmaster.pid").unlink(missing_ok=True)
    # If this fails, Patroni starts PostgreSQL in its own way and reports the cause.
    for action in (["start", "-o", "-c listen_addresses="], ["stop"]):
        subprocess.run(["pg_ctl", "-D", data, f"--timeout={seconds}", *action], check=False)


def clear_incomplete(data: pathlib.Path, group: str) -> None:
    """Deletes a part of a clone, because the volume may not hold two copies. Other data may be somebody's last copy."""
    # pg_basebackup writes backup_label first, and the group is recorded before Patroni starts it.
    if (data / "backup_label").exists() and recorded_group(data) == group:
        print("the clone of the primary was interrupted, so it starts again", flush=True)
        shutil.rmtree(data)
    else:
        set_aside(data, "the data directory is incomplete")


def set_aside(data: pathlib.Path, reason: str) -> None:
    if database(data):
        target = data.rename(f"{data}.{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}")
        print(f"{reason}, so this member's data was moved to {target}", flush=True)
