"""Checks with promtool what the dashboards show in situations that take too long to create with the real programs.

Series have one sample a minute, in promtool's notation. The dashboards are read ten seconds after minute 70, and show
the last hour with the defaults of Grafana's data source.
"""

import json
import subprocess
import tempfile
from collections.abc import Iterator

import grafana

HOLDS = "stowage_eviction_webhook_holds_total{}"
TIMED_OUT = 'stowage_eviction_webhook_requests_total{result="timed_out"}'
WEBHOOK = {"stowage_eviction_webhook_certificate_not_after_seconds{}": 2000000000}
EVICTIONS = ("Held evictions", "Timed-out evictions", "Unprotected evictions")
CAPACITY = ("Waiting pods", "CPU requested", "Memory requested")
JOBS = ("Runs learned per hour", "Jobs with a history of their own", "Runs within half to twice their estimate")
GROUPS = ("Available groups", "Unavailable groups", "Degraded groups", "Updating groups", "Stuck rollouts")
FIRST = '{namespace="one", name="first"}'
UNKNOWN = {}
NOT_SCRAPED, UNREACHABLE = -2, -3


def replica(instance: str, metrics: dict, namespace: str = "one", cluster: str = "here") -> list[dict]:
    """A number stands for a constant series. A metric keeps its own namespace, as with honor_labels."""
    found = []
    for name, values in {"up{}": 1, **metrics}.items():
        labels = f'cluster="{cluster}", job="$job", instance="{instance}", '
        if "namespace=" not in name:
            labels += f'namespace="{namespace}", '
        samples = values if isinstance(values, str) else f"{values}+0x70"
        found.append({"series": name.replace("{", "{" + labels), "values": samples})
    return found


def stopped(metrics: dict) -> dict:
    return {name: f"{value}+0x68 stale" for name, value in {"up{}": 1, **metrics}.items()}


def lease(leads: int | None, name: str = "first") -> dict:
    return {} if leads is None else {f'leader_election_master_status{{name="{name}"}}': leads}


def scheduler(leads: int | None, name: str = "first") -> dict:
    of_leader = {
        'scheduler_pending_pods{queue="unschedulable"}': 2,
        'scheduler_pending_pods{queue="backoff"}': 1,
        'stowage_packing_nodes{state="used"}': 3,
        'stowage_packing_stranded{resource="cpu"}': 2,
        'stowage_packing_requested{resource="cpu", state="used"}': 7,
        'stowage_packing_requested{resource="cpu", state="empty"}': 1,
        'stowage_packing_allocatable{resource="cpu", state="used"}': 12,
        'stowage_packing_allocatable{resource="cpu", state="empty"}': 4,
        'stowage_packing_requested{resource="memory", state="used"}': 16,
        'stowage_packing_allocatable{resource="memory", state="used"}': 64,
    }
    return {
        **lease(leads, name),
        **(dict.fromkeys(of_leader, 0) if leads == 0 else of_leader),
        'stowage_watch_synced{resource="pods"}': 1,
        'scheduler_pending_pods{queue="active"}': 3 if leads == 0 else 0,
        'scheduler_pending_pods{queue="gated"}': 50,
        HOLDS: 0,
        TIMED_OUT: 0,
    }


def operator(leads: int | None) -> dict:
    return {**lease(leads), 'stowage_watch_synced{resource="statefulgroups.stowage.dev"}': 1}


def group(namespace: str, *conditions: str, headroom: int | None = 1, stuck: int = 0) -> dict:
    labels = f'namespace="{namespace}", group="db"'
    metrics = {f"stowage_group_rollout_stuck{{{labels}}}": stuck}
    for name in ("Available", "Degraded", "Progressing"):
        metrics[f'stowage_group_condition{{{labels}, type="{name}"}}'] = int(name in conditions)
    if headroom is not None:
        metrics[f"stowage_shard_headroom_min{{{labels}}}"] = headroom
    return metrics


def each(titles: tuple[str, ...], *values: object) -> dict:
    return dict(zip(titles, values * len(titles) if len(values) == 1 else values, strict=True))


Case = tuple[str, list[dict], dict]


def scheduler_cases() -> Iterator[Case]:
    leader, standby = replica("a", scheduler(1)), replica("b", scheduler(0))
    healthy = {"Leader": {FIRST: 1}, **each(CAPACITY, 3, 0.5, 0.25)}
    unknown = each((*CAPACITY, *EVICTIONS, "Eviction webhook"), UNKNOWN)
    yield "a leader and a standby", leader + standby, healthy | each(EVICTIONS, -1)
    yield "another cluster", leader + replica("a", scheduler(1), cluster="there"), healthy
    yield "only a standby", standby, {"Leader": {FIRST: 0}, **each(CAPACITY, UNKNOWN)}
    yield "two leaders", leader + replica("b", scheduler(1)), {"Leader": {FIRST: 2}}
    yield "no election", replica("a", scheduler(None)), healthy | {"Leader": {'{namespace="one"}': -1}}
    starting = replica("c", dict.fromkeys(scheduler(None), 0))
    yield "a replica that cannot read the pods", starting, each(CAPACITY, UNKNOWN)
    yield "a rollout", leader + starting + replica("b", stopped(scheduler(1))), healthy
    yield "no pods", replica("a", stopped(scheduler(1) | WEBHOOK)), unknown | {"Leader": {FIRST: 0}}
    yield "nothing was ever scraped", [], unknown | {"Leader": NOT_SCRAPED}

    second = scheduler(1, "second")
    nodes = {"Used and empty nodes": {'{state="used"}': 3}, "Stranded cores": 2}
    for namespace in ("one", "two"):
        labels = f'{{namespace="{namespace}", name="second"}}'
        both = healthy | nodes | {"Leader": {FIRST: 1, labels: 1}, "Waiting pods": 6}
        yield f"a second release in {namespace}", leader + replica("c", second, namespace), both
        gone = replica("c", stopped(second), namespace)
        yield f"a stopped release in {namespace}", leader + gone, {"Leader": {FIRST: 1, labels: 0}}
    down = replica("c", {"up{}": 0}, "two")
    yield "a release that never answered", leader + down, {"Leader": {FIRST: 1, '{namespace="two"}': UNREACHABLE}}
    yield "a token that is refused", replica("a", {"up{}": 0}), unknown | {"Leader": {'{namespace="one"}': UNREACHABLE}}
    crashed = replica("a", stopped(scheduler(1)) | {"up{}": "1+0x68 0 0"})
    yield "a leader that has crashed", crashed, {"Leader": {FIRST: 0}}


def eviction_cases() -> Iterator[Case]:
    titles = ("Eviction webhook", *EVICTIONS)
    on = scheduler(1) | WEBHOOK
    yield "evictions before the time range", replica("a", on | {HOLDS: 9, TIMED_OUT: 4}), each(titles, 0)
    restarted = replica("a", on | {HOLDS: "9+0x20 12+0x20 0+0x10 2+0x20", TIMED_OUT: "4+0x41 0+0x10 1+0x20"})
    results = {TIMED_OUT.replace("timed_out", name): "0+0x30 1+0x40" for name in ("held", "unprotected", "error")}
    standby = replica("b", scheduler(0) | WEBHOOK | results | {HOLDS: "0+0x30 1+0x40"})
    yield "a counter that was reset, and a standby", restarted + standby, each(titles, 0, 6, 1, 2)
    former = replica("b", {"up{}": "1+0x31 stale", TIMED_OUT: "0+0x20 1+0x10 stale"})
    yield "a replica that was replaced", replica("a", on) + former, each(titles, 0, 0, 1, 0)
    for feature, metrics in (("eviction-webhook", on), ("eviction-webhook-server", scheduler(1))):
        failing = replica("a", metrics | {f'stowage_feature_degraded{{feature="{feature}"}}': 1})
        yield f"{feature} fails", failing, {"Eviction webhook": 1, **each(EVICTIONS, UNKNOWN)}


def job_cases() -> Iterator[Case]:
    def jobs(own: int, none: int, shorter: int, as_expected: int, longer: int) -> dict:
        """The numbers are counts for each minute."""
        bound = {"own": own, "none": none}
        runs = {"shorter": shorter, "as_expected": as_expected, "longer": longer}
        return {f'stowage_scheduler_jobs_bound_total{{history="{key}"}}': f"0+{n}x70" for key, n in bound.items()} | {
            f'stowage_scheduler_job_runs_learned_total{{length="{key}"}}': f"0+{n}x70" for key, n in runs.items()
        }

    both = replica("a", jobs(45, 15, 15, 30, 15)) + replica("b", jobs(0, 0, 15, 30, 15))
    yield "a standby learns the same runs", both, each(JOBS, 3600, 0.75, 0.5)
    yield "no jobs", replica("a", jobs(0, 0, 0, 0, 0)), each(JOBS, 0, UNKNOWN, UNKNOWN)
    quiet = {
        'stowage_scheduler_jobs_bound_total{history="own"}': "0+0x20 1+0x50",
        'stowage_scheduler_jobs_bound_total{history="none"}': "0+0x30 1+0x40",
        'stowage_scheduler_job_runs_learned_total{length="as_expected"}': "0+0x25 1+0x45",
        'stowage_scheduler_job_runs_learned_total{length="longer"}': "0+0x35 1+0x35",
    }
    yield "two jobs in an hour", replica("a", quiet), each(JOBS, 2, 0.5, 0.5)


def counter_cases() -> Iterator[Case]:
    counters = {
        "Moves per hour": ("stowage_rebalancer_moves_total", '{result="failed"}'),
        "Emptied nodes per hour": ("stowage_rebalancer_nodes_total", '{result="emptied"}'),
        "Errors of the rebalancer per hour": ("stowage_rebalancer_errors_total", '{cause="permission"}'),
        "Releases per hour": ("stowage_start_first_releases_total", '{purpose="drain"}'),
        "Evictions at the webhook per hour": ("stowage_eviction_webhook_holds_total", "{}"),
        "Outages from evictions per hour": ("stowage_eviction_webhook_outages_total", '{cause="timed_out"}'),
    }
    for minute, count in ((70, 1), (20, 1), (5, 0)):
        metrics = {family + labels: f"0+0x{minute - 1} 1+0x{70 - minute}" for family, labels in counters.values()}
        expected = {title: {labels: count} for title, (_, labels) in counters.items()}
        yield f"one event at minute {minute}", replica("a", metrics), expected
    attempts = replica("a", {'scheduler_schedule_attempts_total{result="scheduled"}': 5})
    yield "one scrape a minute", attempts, {"Attempts": {'{result="scheduled"}': 0}}


def operator_cases() -> Iterator[Case]:
    groups = {
        **group("healthy", "Available"),
        **group("updating", "Available", "Progressing"),
        **group("stuck", "Available", "Degraded", headroom=0, stuck=1),
        **group("without-quorum", "Degraded", headroom=-1),
        **group("hibernated", headroom=None),
    }
    leader, standby = replica("a", operator(1) | groups), replica("b", operator(0) | groups)
    counts = each(GROUPS, 3, 1, 2, 1, 1)
    false = {'{type="Available"}': 2, '{type="Degraded"}': 3, '{type="Progressing"}': 4}
    yield "a leader and a standby", leader + standby, counts | {"Leader": {FIRST: 1}, "Conditions": false}
    yield "two leaders", leader + replica("b", operator(1) | groups), counts
    yield "no election", replica("a", operator(None) | groups), counts
    yield "no groups", replica("a", operator(1)), each(GROUPS, 0)
    yield "only a standby", standby, each(GROUPS, UNKNOWN)
    yield "no pods", replica("a", stopped(operator(1) | groups)), {"Leader": {FIRST: 0}, **each(GROUPS, UNKNOWN)}
    second = replica("c", operator(1) | group("two", "Available"), "two")
    yield "a second release", leader + second, counts | {"Available groups": 4}
    # OpenShift overrides honorLabels, so Prometheus renames the namespace of each group.
    renamed = {name.replace("namespace=", 'namespace="one", exported_namespace='): n for name, n in groups.items()}
    headrooms = {"healthy": 1, "updating": 1, "stuck": 0, "without-quorum": -1}
    headroom = {f'{{namespace="{namespace}", group="db"}}': value for namespace, value in headrooms.items()}
    for name, metrics in (("honorLabels", groups), ("OpenShift", renamed)):
        yield name, replica("a", operator(1) | metrics), counts | {"Conditions": false, "Headroom": headroom}


def promtool_test(program: str, name: str, series: list[dict], expected: dict) -> dict:
    queries = []
    for title, values in expected.items():
        samples = values if isinstance(values, dict) else {"{}": values}
        queries.append(
            {
                "expr": grafana.default_query(grafana.panel_named(program, title)["targets"][0]),
                "eval_time": "70m10s",
                "exp_samples": [{"labels": labels, "value": value} for labels, value in samples.items()],
            }
        )
    return {"name": f"{program}: {name}", "interval": "1m", "input_series": series, "promql_expr_test": queries}


def faults(promtool: str) -> list[str]:
    cases = (*scheduler_cases(), *eviction_cases(), *job_cases(), *counter_cases())
    tests = [promtool_test("scheduler", *case) for case in cases]
    tests += [promtool_test("operator", *case) for case in operator_cases()]
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        file.write(grafana.filled(json.dumps({"tests": tests}), "stowage"))
        file.flush()
        done = subprocess.run([promtool, "test", "rules", file.name], capture_output=True, text=True, check=False)
    return [done.stdout + done.stderr] if done.returncode != 0 else []
