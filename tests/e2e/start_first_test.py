#!/usr/bin/env python3
"""A client calls a single replica through its Service while the pod is rolled, moved, drained and evicted on real nodes. Run by
`make e2e`, inside the namespaces of e2e.sh."""

import json
import threading
import time
import unittest
import urllib.request

import installed
import node

MOVES = 10
MANIFESTS = """
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {stowage.dev/rebalance: "true"}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      schedulerName: stowage-scheduler
      containers:
      - name: main
        image: stowage.dev/e2e/app:1
        args: [peer, "8080"]
        resources: {requests: {cpu: 10m, memory: 16Mi}}
        readinessProbe: {httpGet: {path: /name, port: 8080}, initialDelaySeconds: 8, periodSeconds: 1}
        # It serves until kube-proxy has seen that it terminates. Without this, a rolling update fails calls, too.
        lifecycle: {preStop: {sleep: {seconds: 4}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {selector: {app: web}, ports: [{port: 8080}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: shop}
spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}
"""
KEEP = "cluster-autoscaler.kubernetes.io/scale-down-disabled"


class Client(threading.Thread):
    """Each call has a connection of its own."""

    def __init__(self, address):
        super().__init__(daemon=True)
        self.url, self.answers, self.failures = f"http://{address}:8080/name", [], []
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def call(self):
        try:
            with self.opener.open(self.url, timeout=5) as answer:
                self.answers.append(answer.read().decode())
        except OSError as error:
            self.failures.append(error)

    def run(self):
        while True:
            self.call()
            time.sleep(0.02)  # the rate of calls


class StartFirst(installed.Installed):
    NODES = 2

    def web(self):
        """The only pod, once no other one starts or terminates."""

        def alone():
            found = json.loads(self.k("get", "pods", "-n", "shop", "-o", "json"))["items"]
            return (
                len(found) == 1
                and "nodeName" in found[0]["spec"]
                and "deletionTimestamp" not in found[0]["metadata"]
                and found[0]
            )

        pod = node.wait_for("one pod is left", alone)
        return pod["metadata"]["name"], pod["spec"]["nodeName"]

    def await_next(self, client, name):
        node.wait_for(f"{name} is gone", lambda: not self.k("get", "pod", name, "-n", "shop", "--ignore-not-found"))
        following, where = self.web()
        node.wait_for(f"{following} answers", lambda: client.answers[-1] == following)
        return following, where

    def configure(self, verb, mode):
        config = {
            "startFirst": {"enabled": True},
            "rebalancing": {"mode": mode, "interval": "1s", "minPodAge": "0s", "relax": ["Headroom"]},
        }
        # Stowage itself goes with its node, and so keeps none.
        scheduler = {
            "replicaCount": 1,
            "config": config,
            "podAnnotations": {"cluster-autoscaler.kubernetes.io/daemonset-pod": "true"},
        }
        self.change(verb, "--set=operator.enabled=false", "--set-json", f"scheduler={json.dumps(scheduler)}")

    def test_no_call_fails_unless_the_pod_is_evicted_first(self):
        self.k("delete", "deployment", "coredns", "-n", "kube-system")
        self.k("annotate", "nodes", "--all", f"{KEEP}=true")
        self.configure("install", "Enabled")
        self.k("apply", "-f", "-", stdin=MANIFESTS)
        address = self.k("get", "service", "web", "-n", "shop", "-o", "jsonpath={.spec.clusterIP}")
        client = Client(address)
        node.wait_for("the Service answers", lambda: client.call() or client.answers)
        client.failures.clear()
        client.start()
        name, where = self.web()

        self.k("rollout", "restart", "deployment/web", "-n", "shop")
        name, where = self.await_next(client, name)
        self.assertEqual(client.failures, [], "the application does not pass a rolling update")

        for _ in range(MOVES):
            self.k("annotate", "node", where, f"{KEEP}-")
            source = where
            name, where = self.await_next(client, name)
            self.assertNotEqual(where, source)
            self.k("annotate", "node", source, f"{KEEP}=true")
            # A leader moves no pod twice within an hour, and backs off from a node that is filled again.
            self.k("delete", "pods", "-n", installed.NAMESPACE, "-l", "app.kubernetes.io/component=scheduler")
            self.k(
                "delete", "configmap", "stowage-scheduler-rebalancer", "-n", installed.NAMESPACE, "--ignore-not-found"
            )
        self.assertEqual(client.failures, [])

        self.k("drain", where, "--pod-selector=app=web", f"--timeout={installed.LIMIT}")
        self.k("uncordon", where)
        name, where = self.await_next(client, name)
        self.assertEqual(client.failures, [])
        print(f"{len(client.answers)} calls to {len(set(client.answers))} pods, and none failed")

        self.k("delete", "poddisruptionbudget", "web", "-n", "shop")
        self.k("drain", where, "--pod-selector=app=web", f"--timeout={installed.LIMIT}")
        self.await_next(client, name)
        print(f"by eviction, {len(client.failures)} calls failed")
        self.assertNotEqual(client.failures, [])


if __name__ == "__main__":
    unittest.main(verbosity=2)
