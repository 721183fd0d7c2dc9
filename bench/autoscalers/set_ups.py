"""The set-ups that the benchmark compares."""

from typing import NamedTuple


class SetUp(NamedTuple):
    autoscaler: str
    side: str
    title: str
    webhook: bool = False
    routing: bool = False
    rebalancer: bool = False
    # The single replicas that cannot surge run in a NodePool that Karpenter does not consolidate.
    stable_pool: bool = False
    # Without Stowage, a Deployment avoids outages with at least two replicas and a budget.
    second_replicas: bool = False


SET_UPS = (
    SetUp("karpenter", "alone", "Karpenter"),
    SetUp("karpenter", "webhook", "Karpenter, webhook", webhook=True),
    SetUp("karpenter", "stable", "Karpenter, webhook, stable pool", webhook=True, stable_pool=True),
    SetUp(
        "karpenter", "routing", "Karpenter, webhook, stable pool, routing", webhook=True, stable_pool=True, routing=True
    ),
    SetUp("karpenter", "replicas", "Karpenter, second replicas, stable pool", stable_pool=True, second_replicas=True),
    SetUp("cluster-autoscaler", "alone", "Cluster Autoscaler"),
    SetUp("cluster-autoscaler", "webhook", "Cluster Autoscaler, webhook", webhook=True),
    SetUp("cluster-autoscaler", "routing", "Cluster Autoscaler, webhook, routing", webhook=True, routing=True),
    SetUp("none", "alone", "No autoscaler"),
    SetUp(
        "none", "rebalancer", "No autoscaler, webhook, routing, rebalancer", webhook=True, routing=True, rebalancer=True
    ),
)


def find(autoscaler: str, side: str) -> SetUp:
    return next(each for each in SET_UPS if (each.autoscaler, each.side) == (autoscaler, side))
