#!/usr/bin/env python3
"""The moments of examples/primary-replica/member.py that no cluster can be made to meet: its API server is scripted."""
import http.server
import importlib.util
import os
import pathlib
import ssl
import subprocess
import tempfile
import threading
import unittest
import unittest.mock

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent


def load(folder):
    os.environ.update(POD_NAME="log-0-0", STOWAGE_NAMESPACE="ns", POD_IP="127.0.0.1", STOWAGE_PEERS_SERVICE="log-0-peers",
                      STOWAGE_GROUP="log", STOWAGE_SHARD="0", DATA=folder)
    spec = importlib.util.spec_from_file_location("member", ROOT / "examples/primary-replica/member.py")
    member = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(member)
    return member


class Primary(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.module = load(folder.name)
        self.module.majority = lambda: 1
        self.module.other_members = lambda: []
        self.lease = {"metadata": {"name": "log-0"}, "spec": {"holderIdentity": "log-0-0", "leaseTransitions": 5}}
        self.module.api = self.api
        self.member = self.module.Member()
        self.on_put = lambda: None

    def api(self, method, _, body=None):
        if method == "GET":
            return 200, {**self.lease, "spec": dict(self.lease["spec"])}
        self.lease = body
        self.on_put()
        return 200, body

    def test_a_late_answer_gives_nobody_back_what_was_handed_over(self):
        member = self.member
        member.look_at_lease()
        self.assertTrue(member.acts())
        with member.changed:
            member.copies["log-0-1"] = (0, self.module.time.monotonic() + 60)
        committed, late = threading.Event(), threading.Event()

        def hold_back():
            self.on_put = lambda: None
            committed.set()
            late.wait()
        self.on_put = hold_back
        renewal = threading.Thread(target=member.look_at_lease)
        renewal.start()
        self.assertTrue(committed.wait(10))
        self.assertEqual(member.switchover()[0], 200)
        late.set()
        renewal.join()
        self.assertEqual(self.lease["spec"]["holderIdentity"], "log-0-1")
        self.assertFalse(member.acts())


class Answer(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response_only(200)
        self.send_header("Content-Length", "0")
        self.end_headers()


class OldCluster(unittest.TestCase):
    """Its certificates have no key identifiers. The default TLS context is as strict as in Python 3.13."""

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "token").write_text("token")
        (self.folder / "empty.cnf").touch()
        self.module = load(str(self.folder))
        self.module.ACCOUNT = self.folder
        default = ssl.create_default_context

        def strict(**arguments: str) -> ssl.SSLContext:
            context = default(**arguments)
            context.verify_flags |= ssl.VERIFY_X509_STRICT | ssl.VERIFY_X509_PARTIAL_CHAIN
            return context
        self.enterContext(unittest.mock.patch("ssl.create_default_context", strict))
        self.certificate("ca", "basicConstraints=critical,CA:true")

    def certificate(self, name: str, extension: str, *signer: str) -> None:
        subprocess.run(["openssl", "req", "-x509", "-config", "empty.cnf", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.crt", *signer, "-addext", extension,
                        "-addext", "subjectKeyIdentifier=none", "-addext", "authorityKeyIdentifier=none"],
                       cwd=self.folder, check=True, capture_output=True)

    def get(self, address: str, authority: str) -> int:
        self.certificate("server", f"subjectAltName=IP:{address}", "-CA", f"{authority}.crt", "-CAkey", f"{authority}.key")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.folder / "server.crt", self.folder / "server.key")
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Answer))
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.handle_request, daemon=True).start()
        with unittest.mock.patch.dict(os.environ, KUBERNETES_SERVICE_HOST="127.0.0.1", KUBERNETES_SERVICE_PORT=str(server.server_port),
                                      no_proxy="*"):
            return self.module.api("GET", "/")[0]

    def test_the_member_trusts_its_api_server(self) -> None:
        self.assertEqual(self.get("127.0.0.1", "ca"), 200)

    def test_the_member_refuses_another_authority(self) -> None:
        self.certificate("other", "basicConstraints=critical,CA:true")
        with self.assertRaisesRegex(OSError, "unable to get local issuer"):
            self.get("127.0.0.1", "other")

    def test_the_member_refuses_the_certificate_of_another_address(self) -> None:
        with self.assertRaisesRegex(OSError, "IP address mismatch"):
            self.get("127.0.0.2", "ca")


if __name__ == "__main__":
    unittest.main(verbosity=1)
