#!/usr/bin/env python3
"""Many evictions at once. The drain has the chart's timeout, so run it on a machine that is otherwise idle.

tests/integration/rebalancing/webhook_bursts_test.py BUILD [unittest's arguments]
"""

import collections
import contextlib
import socket
from concurrent.futures import ThreadPoolExecutor

from live_cluster import wait_for
from node_pool import NodePool
from pod_watch import Pod
from webhook_case import WebhookCase, main


class Bursts(WebhookCase):
    def single_replicas(self, count: int) -> NodePool:
        pool = self.pool()
        pool.change_node(f"{pool.old}/status", status={"allocatable": {"pods": "250"}, "capacity": {"pods": "250"}})
        for number in range(count):
            pool.deploy(f"app{number}", cores=0.01)
        return pool

    def test_a_drain_of_thirty_single_replicas_right_after_its_cordon(self) -> None:
        pool = self.single_replicas(30)
        pool.prepare_drain(closed_by={})
        self.assertEqual(pool.drain(), set())

    def test_connections_that_the_server_drops_count_as_errors(self) -> None:
        before, port = sum(self.cluster.answers("error")), self.cluster.service.endpoints["first"]
        with contextlib.ExitStack() as connections:
            for _ in range(500):
                connections.enter_context(socket.create_connection(("127.0.0.1", port)))
            wait_for("all are dropped", lambda: sum(self.cluster.answers("error")) == before + 500)

    def test_two_hundred_evictions_at_once_are_held_and_counted_once(self) -> None:
        # On two cores, the API server alone can need more than the chart's two seconds for this burst.
        self.cluster.webhook.replace("timeoutSeconds", 30)
        self.addCleanup(self.cluster.webhook.replace, "timeoutSeconds", 2)
        cluster, pool = self.cluster, self.single_replicas(200)
        pool.prepare_drain(starts_pods=False)
        pods = [pod for pod in pool.watch.pods() if pod.node == pool.old]
        held, errors = sum(cluster.answers("held")), cluster.answers("error")

        def evict(pod: Pod) -> int:
            eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod.name}}
            return cluster.api("POST", f"{pool.path}/pods/{pod.name}/eviction", eviction)[0]

        with ThreadPoolExecutor(len(pods)) as threads:
            self.assertEqual(collections.Counter(threads.map(evict, pods)), {429: 200})
        self.assertEqual((sum(cluster.answers("held")), cluster.answers("error")), (held + 200, errors))


if __name__ == "__main__":
    main()
