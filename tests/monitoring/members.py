"""What dashboards show of groups in trouble: a member that is asked whether it may leave, and may not, and the volume
of one that has left. Both last, so that whoever looks later still finds them."""
import http.server
import json
import threading

GROUP = "quorum"
REFUSED = "127.0.0.13"  # quorum-0-3 by tests/tools/hollow_status.py


class Agents(http.server.ThreadingHTTPServer):
    """Answers for the agents of the group's pods: yes to everything, but one member is not let go."""

    def __init__(self):
        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def answer(self, status, body):
                text = json.dumps(body).encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            def do_GET(self):
                leads = self.connection.getsockname()[0].endswith(".10")
                self.answer(200, {"role": "leader" if leads else "follower", "term": 1})

            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                stays = self.path.endswith("/leave") and self.connection.getsockname()[0] == REFUSED
                self.answer(409 if stays else 200, {"message": "a backup runs"} if stays else {})

            def log_message(self, *_):
                pass

        super().__init__(("0.0.0.0", 0), Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()


def group(port):
    hook = {"port": port, "timeoutSeconds": 2}
    container = {"name": "main", "image": "example.test/db:1",
                 "resources": {"requests": {"cpu": "50m", "memory": "64Mi"}}}
    claim = {"name": "data", "spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": "kept",
                                      "resources": {"requests": {"storage": "1Gi"}}}}
    return {"apiVersion": "stowage.dev/v1alpha1", "kind": "StatefulGroup",
            "metadata": {"name": GROUP, "namespace": "shop"},
            "spec": {"replicas": 5, "volumeClaimTemplates": [claim],
                     "roleProbe": {"source": "HTTP", "http": hook, "periodSeconds": 1},
                     "membership": {"mode": "HTTP", "http": hook},
                     "template": {"metadata": {"annotations": {"example.test/agents": "here"}},
                                  "spec": {"terminationGracePeriodSeconds": 1, "containers": [container]}}}}


def volume(number):
    return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": f"kept-{number}"},
            "spec": {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "storageClassName": "kept",
                     "persistentVolumeReclaimPolicy": "Retain", "hostPath": {"path": f"/kept/{number}"}}}


def trouble(cluster, wait_for, answered):
    """`answered(expression)`: whether Prometheus has one."""
    agents = Agents()
    for made in (*map(volume, range(5)), group(agents.server_port)):
        cluster.create(json.dumps(made))
    ready = 'jsonpath={.status.conditions[?(@.type=="Ready")].status}'
    wait_for("the group of members is ready",
             lambda: cluster.k("get", "sfg", GROUP, "-n", "shop", "-o", ready) == "True")
    cluster.k("patch", "sfg", GROUP, "-n", "shop", "--type=merge", "-p", '{"spec":{"replicas":3}}')
    for expression in (f'stowage_claims_quarantined{{group="{GROUP}"}} > 0',
                       'rate(stowage_quorum_guard_denied_total{reason="hook"}[1m]) > 0'):
        wait_for(f"an answer to {expression}", lambda question=expression: answered(question))
