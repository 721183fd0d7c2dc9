"""The parts of a run without an autoscaler, in which the rebalancer empties nodes."""

import json
import math

import autoscalers
import objects
import release
from cluster import Cluster
from harness import run, wait_for
from harness.kubelets import requests_of
from workloads import Json


def half_full_nodes(pods: list[Json]) -> list[Json]:
    cores, gib = autoscalers.SIZES[autoscalers.GROUP_TYPE]
    capacity = requests_of({"spec": objects.pod_spec(cores, gib)})
    needed = max(sum(requests_of(pod)[name] for pod in pods) / capacity[name] for name in ("cpu", "memory"))
    zones = autoscalers.ZONES
    return [autoscalers.group_node(f"node-{i}", zones[i % len(zones)]) for i in range(math.ceil(2 * needed))]


def await_rebalancer(cluster: Cluster, limit: float) -> None:
    cluster.k("create", "serviceaccount", "reader")
    cluster.k("create", "clusterrole", "reader", "--verb=get", "--non-resource-url=/debug/rebalance")
    cluster.k("create", "clusterrolebinding", "reader", "--clusterrole=reader", "--serviceaccount=default:reader")
    command = [
        cluster.kubectl,
        "--kubeconfig",
        cluster.as_account("default", "reader"),
        "get",
        "--raw=/debug/rebalance",
    ]
    command += [f"--server=https://127.0.0.1:{release.SECURE_PORT}", "--insecure-skip-tls-verify"]

    def has_finished() -> bool:
        plan = json.loads(run(*command))
        return bool(plan["state"].startswith("nothing is left")) and not any(step["moves"] for step in plan["steps"])

    wait_for("the rebalancer finds nothing to move", has_finished, limit, interval=5)
