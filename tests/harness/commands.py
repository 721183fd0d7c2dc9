"""Runs programs, and waits for conditions."""

import subprocess
import time
from collections.abc import Callable
from typing import Any


def run(*words: object) -> str:
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True, check=False)
    if done.returncode:
        raise AssertionError(f"{words}\n{done.stdout}{done.stderr}")
    return done.stdout.strip()


def wait_for(what: str, condition: Callable[[], Any], limit: float = 60, interval: float = 0.05) -> Any:
    end = time.monotonic() + limit
    while time.monotonic() < end:
        if found := condition():
            return found
        time.sleep(interval)
    raise AssertionError(f"not within {limit} s: {what}")
