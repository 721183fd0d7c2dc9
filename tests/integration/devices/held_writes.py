"""An admission webhook that keeps Stowage's writes of one kind from reaching etcd, until the test lets them go."""

import base64
import http.server
import json
import ssl
import threading

WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"


class Review(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review.pop("request")
        body = json.dumps(
            {**review, "response": {"uid": request["uid"], "allowed": self.server.admits(request)}}
        ).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *unused):
        pass


class HeldWrites(http.server.ThreadingHTTPServer):
    """`with` holds the writes to `resource` in the namespaces of `teams`. At its end they all get the verdict `allowed`."""

    def __init__(self, cluster, teams, resource, allowed):
        super().__init__(("127.0.0.1", 0), Review)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(cluster.pki / "apiserver.crt", cluster.pki / "apiserver.key")
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self._team, self._allowed = teams[0], allowed
        self._held, self._released = [], threading.Event()
        self._webhook = {
            "name": "hold.example.test",
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
            "timeoutSeconds": 30,
            "clientConfig": {
                "url": f"https://127.0.0.1:{self.server_port}",
                "caBundle": base64.b64encode((cluster.pki / "ca.crt").read_bytes()).decode(),
            },
            "namespaceSelector": {
                "matchExpressions": [
                    {"key": "kubernetes.io/metadata.name", "operator": "In", "values": [each.name for each in teams]}
                ]
            },
            "rules": [
                {
                    "apiGroups": ["*"],
                    "apiVersions": ["v1"],
                    "operations": ["CREATE", "UPDATE"],
                    "resources": [resource, "configmaps"],
                }
            ],
        }

    def admits(self, request):
        if not request["userInfo"]["username"].endswith(":stowage-scheduler"):
            return not request["dryRun"]
        self._held.append(request["name"])
        self._released.wait()
        return self._allowed

    def await_writes(self, count):
        self._team.wait(f"{count} writes are held", lambda: len(self._held) == count)

    def _await_probe(self, status):
        team = self._team
        team.wait(
            f"a dry run gets {status}",
            lambda: team.api("POST", team.path("configmaps?dryRun=All"), {"metadata": {"name": "probe"}})[0] == status,
        )

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        self._team.api.must("POST", WEBHOOKS, {"metadata": {"name": "hold"}, "webhooks": [self._webhook]})
        self._await_probe(400)
        return self

    def __exit__(self, *unused):
        self._team.api.must("DELETE", f"{WEBHOOKS}/hold")
        self._await_probe(201)
        self._released.set()
        self.shutdown()
        self.server_close()
