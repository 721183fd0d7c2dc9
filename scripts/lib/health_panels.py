"""The stat panels in the first row of each dashboard.

They ignore the variable `instance`, because a selected standby would look like an outage. A query has no answer if no
replica knows the value, so that a program that is down never shows a green zero.
"""

from typing import NamedTuple


class Stat(NamedTuple):
    title: str
    description: str
    expression: str
    colors: dict[float, str]  # Each color applies from its value upwards.
    names: dict[int, str] | None = None  # These values are shown as words.
    unit: str = "none"
    legend: str = ""  # It names each value if there can be several.


def series(family: str, *labels: str) -> str:
    return family + "{" + ", ".join(['cluster="$cluster"', 'job="$job"', *labels]) + "}"


def with_group_namespace(expression: str) -> str:
    """Restores the namespace of each StatefulGroup where Prometheus ignores honorLabels, as on OpenShift."""
    return f'label_replace({expression}, "namespace", "$1", "exported_namespace", "(.+)")'


UP = series("up")
LEADS = series("leader_election_master_status")


def active_replicas(resource: str) -> str:
    """Selects the replicas that have read the resource and are not standbys, also without leader election."""
    synced = series("stowage_watch_synced", f'resource="{resource}"')
    return f"({synced} == 1 unless on (instance) {LEADS} == 0)"


def requested_share(title: str, resource: str) -> Stat:
    # Standbys report 0, and every release reports the whole cluster, so neither changes the ratio.
    requested, allocatable = (
        series(f"stowage_packing_{amount}", f'resource="{resource}"') for amount in ("requested", "allocatable")
    )
    return Stat(
        title,
        "The requests of all pods, as a share of the allocatable capacity of all nodes, including empty ones. "
        "If CPU and memory are both low, kubectl stowage simulate shows what you can save.",
        f"sum({requested}) / (sum({allocatable}) > 0)",
        {0: "yellow", 0.5: "green", 0.95: "orange"},
        unit="percentunit",
    )


def webhook_state() -> str:
    """Is 1 if the webhook fails, 0 if it works, and -1 if it is off. Its counters exist even while it is off."""
    degraded = series("stowage_feature_degraded", 'feature=~"eviction-webhook.*"')
    certificate = series("stowage_eviction_webhook_certificate_not_after_seconds")
    return f"(max({degraded}) == 1 or 0 * max({certificate}) or -max({UP} == 1))"


def evictions(title: str, description: str, counter: str, color: str) -> Stat:
    # Standbys answer evictions too. A failing webhook misses evictions, so its zero means nothing.
    return Stat(
        title,
        f"{description} Prometheus estimates the number for the selected time range.",
        f"round(sum(increase({counter}[$__range]))) > 0 or {webhook_state()} <= 0",
        {0: "green", 1: color},
        {-1: "Off"},
    )


def condition(name: str) -> str:
    return series("stowage_group_condition", f'type="{name}"')


def count_groups(selected: str) -> str:
    # Standbys report every group too, but only a leader keeps the status up to date.
    active = active_replicas("statefulgroups.stowage.dev")
    groups = with_group_namespace(f"{selected} and on (instance) {active}")
    return f"count(count by (namespace, group) ({groups})) or 0 * max({active})"


LEADER = Stat(
    "Leader",
    "Whether exactly one replica of each release leads. A release that has disappeared within the selected time range "
    "has no leader. No election means that the replicas are still starting, or run with --leader-elect=false. "
    "Unreachable means that the scrapes fail, and Not scraped that this data source has no target of the program.",
    f"sum by (namespace, name) ({LEADS})"
    f" or 0 * sum by (namespace, name) (max_over_time({LEADS}[$__range]))"
    f" or on (namespace) -max by (namespace) ({UP} == 1)"
    f" or on (namespace) max by (namespace) ({UP}) - 3"
    " or on () vector(-2)",
    {-3: "red", -2: "yellow", 0: "red", 1: "green", 2: "red"},
    {-3: "Unreachable", -2: "Not scraped", -1: "No election", 0: "No leader", 1: "Elected", 2: "Two leaders"},
    legend="{{namespace}} {{name}}",
)
WAITING = series("scheduler_pending_pods", 'queue!="gated"')

SCHEDULER_HEALTH = [
    LEADER,
    Stat(
        "Waiting pods",
        "Pods that wait for Stowage to find a node, except for those with scheduling gates. "
        "kubectl stowage explain says why a pod waits.",
        f"sum({WAITING} and on (instance) {active_replicas('pods')})",
        {0: "green", 1: "yellow", 11: "orange"},
    ),
    requested_share("CPU requested", "cpu"),
    requested_share("Memory requested", "memory"),
    Stat(
        "Eviction webhook",
        "Whether the webhook can hold evictions until a new pod is ready. If it fails, run kubectl stowage check.",
        webhook_state(),
        {0: "green", 1: "red"},
        {-1: "Off", 0: "On", 1: "Failing"},
    ),
    evictions(
        "Held evictions",
        "Evictions that waited for a new pod, without their retries.",
        series("stowage_eviction_webhook_holds_total"),
        "blue",
    ),
    evictions(
        "Timed-out evictions",
        "Held evictions that reached their deadline before a new pod was ready. The events NotHeld name the pods.",
        series("stowage_eviction_webhook_requests_total", 'result="timed_out"'),
        "red",
    ),
    evictions(
        "Unprotected evictions",
        "Evictions that the webhook could not hold or could not check. The events NotHeld say why.",
        series("stowage_eviction_webhook_requests_total", 'result=~"unprotected|error"'),
        "orange",
    ),
]

OPERATOR_HEALTH = [
    LEADER,
    Stat(
        "Available groups",
        "StatefulGroups in which every shard serves. They can also be degraded or updating.",
        count_groups(f"{condition('Available')} == 1"),
        {1: "green"},
    ),
    Stat(
        "Unavailable groups",
        "StatefulGroups in which a shard does not serve. New, hibernated and deleted groups do not count.",
        # Those groups have no headroom metric.
        count_groups(f"{condition('Available')} == 0 and ignoring (type) {series('stowage_shard_headroom_min')}"),
        {0: "green", 1: "red"},
    ),
    Stat(
        "Degraded groups",
        "StatefulGroups whose members stay unavailable or report a problem. The condition Degraded gives the reason.",
        count_groups(f"{condition('Degraded')} == 1"),
        {0: "green", 1: "orange"},
    ),
    Stat(
        "Updating groups",
        "StatefulGroups that the operator is updating, scaling or repairing. Paused and blocked updates do not count.",
        count_groups(f"{condition('Progressing')} == 1"),
        {1: "blue"},
    ),
    Stat(
        "Stuck rollouts",
        "StatefulGroups whose rollout is past its deadline or was rolled back automatically.",
        count_groups(f"{series('stowage_group_rollout_stuck')} == 1"),
        {0: "green", 1: "orange"},
    ),
]
