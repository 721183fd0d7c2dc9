#!/usr/bin/env python3
"""kubectl's global flags and credential plugins in `kubectl stowage`, on a real API server.

tests/integration/kubectl/connection_test.py BUILD [unittest's arguments]
"""

import base64
import http.server
import json
import os
import pathlib
import pty
import select
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import unittest

import yaml

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2]))
from harness import ControlPlane, wait_for

PLUGIN = (
    pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
    / "cmd/kubectl-stowage/kubectl-stowage"
)
FOLDER = pathlib.Path(tempfile.mkdtemp(prefix="stowage-connection-"))
ENVIRONMENT = {"PATH": os.environ["PATH"], "HOME": str(FOLDER / "no-home")}
# One request. The answer tells whether the user may read pods, and else who the user is.
QUESTION = ("replace", "db-0-0")
ALLOWED = "there is no pod db-0-0 in namespace default"
ROBOT = 'User "system:serviceaccount:default:robot" cannot get'
LOGIN = """#!/bin/sh
printf 'Code: ' >/dev/tty
read -r code </dev/tty
printf '{"kind":"ExecCredential","apiVersion":"client.authentication.k8s.io/v1","status":{"token":"%s"}}' "$code"
"""


def tearDownModule():
    shutil.rmtree(FOLDER)


def written(name, content):
    (FOLDER / name).write_bytes(content)
    return FOLDER / name


def login_by(command):
    return {
        "exec": {
            "apiVersion": "client.authentication.k8s.io/v1",
            "command": str(command),
            "interactiveMode": "IfAvailable",
        }
    }


class Rude(http.server.BaseHTTPRequestHandler):
    """Has the group db and nothing else. Its warnings and errors would clear the screen."""

    def do_GET(self):
        refused = "/secret" in self.path
        group = {"metadata": {"name": "db"}, "spec": {"template": {"spec": {"containers": [{"name": "main"}]}}}}
        answer = group if self.path.endswith("/db") else {"items": []}
        body = json.dumps({"kind": "Status", "message": "no\x1b[2J\n\u202eway"} if refused else answer).encode()
        self.send_response(403 if refused else 200)
        self.send_header("Warning", '299 - "old\xc2\x9b2J"')
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class RudeServer(unittest.TestCase):
    def test_warnings_and_errors(self):
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Rude))
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        self.addCleanup(server.shutdown)
        for words, code, says in (
            (["db"], 0, r"old\u009b2J"),
            (["db", "--warnings-as-errors"], 1, "has sent a warning"),
            (["secret"], 1, "no [2J  way"),
        ):
            done = subprocess.run(
                [PLUGIN, "history", *words, f"--server=http://127.0.0.1:{server.server_port}"],
                env=ENVIRONMENT,
                capture_output=True,
                text=True,
                check=False,
                timeout=60,
            )
            self.assertEqual(done.returncode, code, done.stderr)
            self.assertIn(says, done.stderr)
            self.assertTrue(done.stderr.replace("\n", "").isprintable(), done.stderr)


class Connection(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        plane = cls.enterClassContext(ControlPlane())
        api = plane.api
        wait_for("the namespace default", lambda: api("GET", "/api/v1/namespaces/default")[0] == 200)
        api.must("POST", "/api/v1/namespaces/default/serviceaccounts", {"metadata": {"name": "robot"}})
        cls.token = plane.control("token", "default", "robot")
        admin = yaml.safe_load(plane.kubeconfig.read_text())
        cluster, user = admin["clusters"][0]["cluster"], admin["users"][0]["user"]
        cls.server = cluster["server"]
        cls.ca = written("ca.crt", base64.b64decode(cluster["certificate-authority-data"]))
        cls.certificate = written("admin.crt", base64.b64decode(user["client-certificate-data"]))
        cls.key = written("admin.key", base64.b64decode(user["client-key-data"]))
        written("login", LOGIN.encode()).chmod(0o700)
        clusters = {"real": cluster, "misnamed": {**cluster, "tls-server-name": "other.example"}}
        users = {
            "admin": user,
            "robot": {"token": cls.token},
            "person": login_by(FOLDER / "login"),
            "uninstalled": login_by(FOLDER / "missing"),
            "deputy": {**user, "as": "ann"},
        }
        cls.kubeconfig = written(
            "kubeconfig",
            json.dumps(
                {
                    "current-context": "admin",
                    "contexts": [{"name": "admin", "context": {"cluster": "real", "user": "admin"}}],
                    "clusters": [{"name": name, "cluster": value} for name, value in clusters.items()],
                    "users": [{"name": name, "user": value} for name, value in users.items()],
                }
            ).encode(),
        )

    def ask(self, *flags, kubeconfig=True):
        environment = ENVIRONMENT | ({"KUBECONFIG": str(self.kubeconfig)} if kubeconfig else {})
        return subprocess.run(
            [PLUGIN, *QUESTION, *flags],
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
            timeout=60,
        ).stderr

    def test_impersonation(self):
        self.assertIn(ALLOWED, self.ask())
        self.assertIn('User "bob" cannot get', self.ask("--as", "bob", "--as-uid=7", "--as-user-extra", "scopes=a"))
        self.assertIn(ALLOWED, self.ask("--as=bob", "--as-group=staff", "--as-group=system:masters"))
        self.assertIn('User "ann" cannot get', self.ask("--user=deputy"))

    def test_user_and_cluster(self):
        self.assertIn(ROBOT, self.ask("--user", "robot"))
        self.assertIn("certificate", self.ask("--cluster", "misnamed"))
        self.assertIn(ALLOWED, self.ask("--cluster", "misnamed", "--tls-server-name", "localhost"))
        self.assertIn(ALLOWED, self.ask("--cluster", "misnamed", "--insecure-skip-tls-verify"))

    def test_flags_without_a_kubeconfig(self):
        trusted = ("-s", self.server, "--certificate-authority", self.ca)
        self.assertIn(ROBOT, self.ask(*trusted, "--token", self.token, kubeconfig=False))
        self.assertIn(
            ALLOWED,
            self.ask(*trusted, "--client-certificate", self.certificate, "--client-key", self.key, kubeconfig=False),
        )
        self.assertIn("certificate", self.ask("--server", self.server, "--token", self.token, kubeconfig=False))

    def test_with_a_token_no_plugin_runs(self):
        self.assertIn("exec plugin", self.ask("--user=uninstalled"))
        self.assertIn(ROBOT, self.ask("--user=uninstalled", "--token", self.token))

    def test_verbosity_shows_requests_and_no_secret(self):
        said = self.ask("--user=robot", "-v=9")
        self.assertIn('/api/v1/namespaces/default/pods/db-0-0" status=403', said)
        self.assertNotIn(self.token, said)

    def test_request_timeout(self):
        self.assertIn(ALLOWED, self.ask("--request-timeout=0"))
        with socket.create_server(("127.0.0.1", 0)) as silent:
            self.assertIn(
                "in time", self.ask(f"--server=https://127.0.0.1:{silent.getsockname()[1]}", "--request-timeout=50ms")
            )

    def test_a_login_asks_on_the_terminal_behind_a_pipe(self):
        command = "true | " + shlex.join(
            map(str, [PLUGIN, "--kubeconfig", self.kubeconfig, "--user=person", *QUESTION])
        )
        pid, terminal = pty.fork()
        if pid == 0:
            os.execve("/bin/sh", ["sh", "-c", command], ENVIRONMENT)
        self.addCleanup(os.waitpid, pid, 0)
        self.addCleanup(os.close, terminal)

        def expect(text):
            shown = ""
            while text not in shown:
                self.assertTrue(select.select([terminal], [], [], 60)[0], shown)
                shown += os.read(terminal, 4096).decode()

        expect("Code: ")
        os.write(terminal, self.token.encode() + b"\n")
        expect(ROBOT)


if __name__ == "__main__":
    unittest.main(verbosity=2)
