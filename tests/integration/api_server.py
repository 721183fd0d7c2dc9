"""For tests in Python on a real API server: commands, waiting, and JSON to the server."""

import base64
import http.client
import json
import pathlib
import ssl
import subprocess
import time
from collections.abc import Callable
from typing import Any

MERGE = "application/merge-patch+json"


def run(*words: object) -> str:
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True, check=False)
    if done.returncode:
        raise AssertionError(f"{words}\n{done.stdout}{done.stderr}")
    return done.stdout.strip()


def wait_for(what: str, condition: Callable[[], Any], limit: float = 60) -> Any:
    end = time.monotonic() + limit
    while time.monotonic() < end:
        if found := condition():
            return found
        time.sleep(0.05)  # between two looks
    raise AssertionError(f"not within {limit} s: {what}")


class Api:
    """JSON to the API server as its administrator, on one connection."""

    def __init__(self, folder: pathlib.Path) -> None:
        config = (folder / "admin.kubeconfig").read_text()
        value = {
            key.strip(): text.strip().strip('"')
            for key, _, text in (line.partition(": ") for line in config.splitlines())
        }
        pair = folder / "admin.pem"
        pair.write_bytes(b"".join(base64.b64decode(value[f"client-{part}-data"]) for part in ("certificate", "key")))
        tls = ssl.create_default_context(cadata=base64.b64decode(value["certificate-authority-data"]).decode())
        tls.load_cert_chain(pair)
        self.line = http.client.HTTPSConnection(value["server"].removeprefix("https://"), context=tls, timeout=60)

    def __call__(self, method: str, path: str, body: object = None, kind: str = "application/json") -> tuple[int, Any]:
        self.line.request(method, path, None if body is None else json.dumps(body), {"Content-Type": kind})
        answer = self.line.getresponse()
        return answer.status, json.loads(answer.read())

    def must(self, method: str, path: str, body: object = None, kind: str = "application/json") -> Any:
        status, answer = self(method, path, body, kind)
        if status >= 300:
            raise AssertionError(f"{method} {path}: {answer}")
        return answer
