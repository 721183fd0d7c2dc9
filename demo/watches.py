"""Watches objects through kubectl, so that the demo misses no change."""

import atexit
import json
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

Json = dict[str, Any]


def watch(kubectl: list[str], path: str, version: str) -> Iterator[Json]:
    """Yields the events after that resource version. `path` has a query. kubectl ends together with this program."""
    command = [*kubectl, "get", "--raw", f"{path}&watch=true&resourceVersion={version}"]
    process = subprocess.Popen(command, stdout=subprocess.PIPE)
    atexit.register(process.terminate)
    yield from map(json.loads, process.stdout or [])
    if process.wait():
        sys.exit(f"The watch of {path} has failed.")


def is_running(pod: Json) -> bool:
    """The pod is ready, and is not being deleted."""
    conditions = pod["status"].get("conditions", [])
    return "deletionTimestamp" not in pod["metadata"] and any(
        one["type"] == "Ready" and one["status"] == "True" for one in conditions
    )
