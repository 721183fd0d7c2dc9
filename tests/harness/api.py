"""A client for the API server of a test."""

import base64
import http.client
import json
import pathlib
import select
import ssl
import tempfile
from typing import Any

MERGE = "application/merge-patch+json"


class Api:
    """JSON to the API server as its administrator, on one connection."""

    def __init__(self, folder: pathlib.Path) -> None:
        config = (folder / "admin.kubeconfig").read_text()
        value = {
            key.strip(): text.strip().strip('"')
            for key, _, text in (line.partition(": ") for line in config.splitlines())
        }
        self.tls = ssl.create_default_context(cadata=base64.b64decode(value["certificate-authority-data"]).decode())
        # Each client has its own file, because several threads can create clients at once.
        with tempfile.NamedTemporaryFile(dir=folder, buffering=0) as pair:
            pair.write(b"".join(base64.b64decode(value[f"client-{part}-data"]) for part in ("certificate", "key")))
            self.tls.load_cert_chain(pair.name)
        self.line = http.client.HTTPSConnection(value["server"].removeprefix("https://"), context=self.tls, timeout=60)
        self.warnings = ""  # of the last answer

    def __call__(self, method: str, path: str, body: object = None, kind: str = "application/json") -> tuple[int, Any]:
        # The API server closes a connection that was idle for 90 seconds.
        if self.line.sock and select.select([self.line.sock], [], [], 0)[0]:
            self.line.close()
        self.line.request(method, path, None if body is None else json.dumps(body), {"Content-Type": kind})
        answer = self.line.getresponse()
        self.warnings = answer.getheader("Warning", "")
        return answer.status, json.loads(answer.read())

    def must(self, method: str, path: str, body: object = None, kind: str = "application/json") -> Any:
        status, answer = self(method, path, body, kind)
        if status >= 300:
            raise AssertionError(f"{method} {path}: {answer}")
        return answer
