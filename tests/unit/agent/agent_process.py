"""stowage-agent as a process, with the files that a kubelet would give it."""

import http.client
import json
import os
import pathlib
import re
import ssl
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))
from harness import wait_for


class Agent:
    """`folder` gets pod/ and state/. `api` is (folder with token and ca.crt, port of the API server on 127.0.0.1)."""

    def __init__(self, program, folder, api, namespace):
        self.program, self.folder, self.api = program, folder, api
        self.env = os.environ | {
            "STOWAGE_NAMESPACE": namespace,
            "STOWAGE_POD": "db-0-1",
            "STOWAGE_POD_IP": "127.0.0.1",
            "STOWAGE_PEERS_SERVICE": "db-0-peers",
            "KUBERNETES_SERVICE_HOST": "127.0.0.1",
            "KUBERNETES_SERVICE_PORT": str(api[1]),
        }
        self.process = None
        self.port = 0
        for name in ("pod", "state"):
            (folder / name).mkdir()

    def write(self, name, text):
        draft = self.folder / "draft"
        draft.write_text(text)
        draft.replace(self.folder / "pod" / name)

    def start(self):
        log = self.folder / "log"
        with log.open("w") as errors:
            self.process = subprocess.Popen(
                [
                    self.program,
                    "serve",
                    "--listen=127.0.0.1:0",
                    f"--pod-dir={self.folder}/pod",
                    f"--state-dir={self.folder}/state",
                    f"--api-dir={self.api[0]}",
                ],
                env=self.env,
                cwd=self.folder,
                stderr=errors,
            )
        self.port = int(
            wait_for("the agent serves", lambda: re.search(r"serving.*port=(\d+)\b.*\n", log.read_text())).group(1)
        )

    def stop(self):
        self.process.terminate()
        return self.process.wait(60)

    def call(self, path, token, body=None):
        """(status, JSON or text)"""
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
        line = http.client.HTTPSConnection("127.0.0.1", self.port, context=tls, timeout=60)
        try:
            line.request(
                "GET" if body is None else "POST",
                path,
                None if body is None else json.dumps(body),
                {"Authorization": f"Bearer {token}"} if token else {},
            )
            answer = line.getresponse()
            text = answer.read().decode()
            return answer.status, json.loads(text) if text.startswith("{") else text
        finally:
            line.close()
