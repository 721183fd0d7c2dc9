#!/usr/bin/env python3
"""Writes charts/stowage/files/dashboards/*.json, Grafana's format, from the panels below.

scripts/dashboards.py          writes them
scripts/dashboards.py --check  says which are not current; exit code 1 then
"""
import itertools
import json
import math
import pathlib

from lib.generated import write_or_check
from lib.health_panels import OPERATOR_HEALTH, SCHEDULER_HEALTH, Stat, with_group_namespace

ROOT = pathlib.Path(__file__).resolve().parent.parent
FOLDER = ROOT / "charts/stowage/files/dashboards"

# The beginning of every selector, as in kubernetes-mixin, so that one Grafana can show several clusters.
OF = 'cluster="$cluster", job="$job", instance=~"$instance"'


def selector(family: str, labels: str) -> str:
    return f"{family}{{{OF}{', ' + labels if labels else ''}}}"


def aggregate(how: str, by: str, expression: str) -> str:
    if "group" in by.split(", "):
        expression = with_group_namespace(expression)
    return f"{how} by ({by}) ({expression})"


def rate(family, labels="", by=""):
    return aggregate("sum", by, f"rate({selector(family, labels)}[$__rate_interval])")


def last_hour(family: str, labels: str = "", by: str = "") -> str:
    """Counts the events of the hour before each point. A rate of a few minutes would turn one event into dozens."""
    return f"round({aggregate('sum', by, f'increase({selector(family, labels)}[1h])')})"


def quantile(q, family, labels="", by=""):
    return f"histogram_quantile({q}, {rate(family + '_bucket', labels, (by + ', ' if by else '') + 'le')})"


def quantiles(family, labels=""):
    return [(quantile(q, family, labels), name) for q, name in ((0.99, "99 %"), (0.9, "90 %"), (0.5, "50 %"))]


def gauge(family, labels="", by="", how="sum"):
    return aggregate(how, by, selector(family, labels))


def share(family, labels):
    return f"{last_hour(family, labels)} / ({last_hour(family)} > 0)"


# Every replica learns from every run.
LEARNED_RUNS = f"max({last_hour('stowage_scheduler_job_runs_learned_total', by='instance')})"


class Collapsed(str):
    """The title of a row about a feature that is off by default."""


# The title of a row, a Stat, or a time series: (title, unit, [(expression, legend)], description).
SCHEDULER = [
    "Health",
    *SCHEDULER_HEALTH,
    "Overview",
    ("Replicas", "short", [(f"sum(up{{{OF}}})", "up"), (gauge("leader_election_master_status"), "leading")],
     "Running replicas, and how many of them lead. One should lead."),
    ("Attempts", "ops", [(rate("scheduler_schedule_attempts_total", by="result"), "{{result}}")],
     "Scheduling attempts by result."),
    ("Pending pods", "short", [(gauge("scheduler_pending_pods", by="instance, queue"), "{{queue}} ({{instance}})")],
     "Pending pods by queue. A standby reports all of them as active."),
    ("Nodes and pods", "short", [(gauge("scheduler_cache_size", by="type", how="max"), "{{type}}")],
     "Objects in the scheduler's cache."),
    "Latency",
    ("From first attempt to binding", "s", quantiles("scheduler_pod_scheduling_sli_duration_seconds"),
     "The service level indicator of scheduling, for all pods."),
    ("One attempt", "s", [(quantile(0.99, "scheduler_scheduling_attempt_duration_seconds", by="result"),
                           "99 % {{result}}")], "Decision and binding together, by result."),
    ("Decision", "s", quantiles("scheduler_scheduling_algorithm_duration_seconds"), "The scheduling algorithm alone, without the binding."),
    ("Extension points", "s", [(quantile(0.99, "scheduler_framework_extension_point_duration_seconds",
                                         by="extension_point"), "99 % {{extension_point}}")],
     "Time of an attempt by extension point."),
    ("Attempts per pod", "short", [(quantile(0.99, "scheduler_pod_scheduling_attempts"), "99 %")],
     "More than one attempt means missing resources or failures."),
    "Packing",
    ("Used and empty nodes", "short", [(gauge("stowage_packing_nodes", by="state", how="max"), "{{state}}")],
     "A node counts as used if it has a pod that is neither static nor of a DaemonSet."),
    ("Utilisation of used nodes", "percentunit",
     [(gauge("stowage_packing_requested", 'state="used"', "resource") + " / (" +
       gauge("stowage_packing_allocatable", 'state="used"', "resource") + " > 0)", "{{resource}}")],
     "Requested share of the allocatable resources."),
    ("Stranded cores", "short", [(gauge("stowage_packing_stranded", 'resource="cpu"', how="max"), "cores")],
     "Free on used nodes that lack another resource for one more average pod."),
    ("Stranded memory", "bytes", [(gauge("stowage_packing_stranded", 'resource="memory"', how="max"), "memory")],
     "Free on used nodes that lack another resource for one more average pod."),
    "Jobs",
    ("Runs learned per hour", "short", [(LEARNED_RUNS, "runs")],
     "Pods of jobs that ended by themselves or were deleted. Evicted and preempted pods teach nothing."),
    ("Jobs with a history of their own", "percentunit",
     [(share("stowage_scheduler_jobs_bound_total", 'history="own"'), "share")],
     "Of the jobs that were bound within an hour. If it stays low, the names of jobs change with each run. See docs/guides/jobs.md."),
    ("Runs within half to twice their estimate", "percentunit",
     [(share("stowage_scheduler_job_runs_learned_total", 'length="as_expected"'), "share")],
     "Of the runs that ended within an hour. If it is low, short and long jobs share one name. See docs/guides/jobs.md."),
    Collapsed("Rebalancer and hot nodes"),
    ("Plan", "short", [(gauge("stowage_rebalancer_planned_nodes"), "nodes to empty"), (gauge("stowage_rebalancer_planned_moves"), "moves")],
     "What is left of the rebalancer's plan. In mode DryRun: what it would do."),
    ("Moves per hour", "short", [(last_hour("stowage_rebalancer_moves_total", by="result"), "{{result}}")],
     "By result: the replacement is ready on its target, is ready elsewhere, or the move failed."),
    ("Emptied nodes per hour", "short", [(last_hour("stowage_rebalancer_nodes_total", by="result"), "{{result}}")],
     "By result. Refilled: the node got new pods before it was removed."),
    ("Cost of nodes", "short", [(gauge("stowage_rebalancer_planned_cost"), "planned"), (gauge("stowage_rebalancer_freed_cost_total"), "freed")],
     "Of the nodes that are left in the plan, and of those that the running replicas have emptied."),
    ("Pauses of the rebalancer", "short", [(gauge("stowage_rebalancer_paused", by="reason", how="max"), "{{reason}}")],
     "1 outside of the time windows, when the budget of moves is used up, or while too many pods are missing, nodes are not ready or nodes are empty."),
    ("Open moves and missing pods", "short", [(gauge("stowage_rebalancer_open_moves", how="max"), "open moves"),
                                              (gauge("stowage_rebalancer_missing_pods", how="max"), "missing pods")],
     "A move is open until its workload has its pods again; maxUnavailable limits their number. Missing pods are open moves that have failed."),
    ("Errors of the rebalancer per hour", "short", [(last_hour("stowage_rebalancer_errors_total", by="cause"), "{{cause}}")],
     "By cause: a missing permission, no answer of the API server, a busy scheduling thread, or an exception."),
    ("Empty and hot nodes", "short", [(gauge("stowage_rebalancer_empty_nodes", how="max"), "empty"), (gauge("stowage_scheduler_hot_nodes", how="max"), "hot")],
     "Empty nodes wait for an autoscaler to remove them. New pods avoid hot nodes, whose real usage is above a threshold."),
    Collapsed("Starting new pods first"),
    ("Releases per hour", "short", [(last_hour("stowage_start_first_releases_total", by="purpose"), "released for {{purpose}}"),
                                    (last_hour("stowage_start_first_given_back_total", by="purpose"), "given back after {{purpose}}")],
     "With startFirst, a pod is released so that its replacement starts first. It is given back if that fails, or if nobody drains its node."),
    ("Released and blocking pods", "short", [(gauge("stowage_start_first_released_pods", by="purpose", how="max"), "released for {{purpose}}"),
                                             (gauge("stowage_start_first_overdue_pods", how="max"), "overdue"),
                                             (gauge("stowage_start_first_blocking_pods", how="max"), "blocking")],
     "Overdue pods should have been given back. Blocking pods hold up a drain by their budget; kubectl stowage rebalance says why."),
    ("Evictions at the webhook per hour", "short",
     [(last_hour("stowage_eviction_webhook_holds_total"), "held"),
      (last_hour("stowage_eviction_webhook_requests_total", 'result!="held"', by="result"), "{{result}}")],
     "A held eviction counts once, and again when it is allowed. With timed_out, unprotected and error, no new pod may be ready; the events NotHeld say why."),
    ("Outages from evictions per hour", "short", [(last_hour("stowage_eviction_webhook_outages_total", by="cause"), "{{cause}}")],
     "Evictions that took the last ready pod of a workload, also if the webhook was never called. The events NotHeld name the pods."),
    "Gangs",
    ("Pod groups", "short", [(gauge("stowage_scheduler_pod_groups", by="state"), "{{state}}")],
     "Waiting: no member is bound. Partial: fewer than the minimum are bound. Scheduled: the minimum is bound."),
    ("Attempts of pod groups", "ops", [(rate("stowage_scheduler_pod_group_attempts_total", by="result"), "{{result}}")],
     "By result. One attempt decides all waiting members of a group."),
    ("Pods of gangs below their minimum", "short", [(gauge("stowage_scheduler_pod_group_idle_requests", 'resource="pods"', by="gang_namespace, gang"), "{{gang_namespace}}/{{gang}}")],
     "These pods hold nodes, and usually idle until the other members have one."),
    Collapsed("Devices"),
    ("Device conflicts", "ops", [(rate("stowage_scheduler_device_conflicts_total", by="outcome"), "{{outcome}}")],
     "Another scheduler allocated the same device. Yielded: Stowage gave it back in time. Bound: two claims have it."),
    "Reasons for pending pods",
    ("Unschedulable by plugin", "short", [(gauge("scheduler_unschedulable_pods", by="plugin") + " > 0", "{{plugin}}")],
     "Unschedulable pods by the plugin that rejected them. A pod can count for several plugins."),
    ("Pods entering queues", "ops", [(rate("scheduler_queue_incoming_pods_total", by="event, queue") + " > 0",
                                 "{{event}} to {{queue}}")], "By the event that moved them."),
    ("Preemption", "ops", [(rate("scheduler_preemption_attempts_total"), "searches"),
                           (rate("scheduler_preemption_victims_sum"), "victims"),
                           (rate("stowage_preemption_failures_total"), "failures")],
     "Searches for victims, evicted pods, and failed preemptions."),
    "API server",
    ("Writes", "ops", [(rate("scheduler_async_api_call_execution_total", by="call_type, result"),
                        "{{call_type}} {{result}}")], "Bindings, status patches and evictions, by result."),
    ("Pending writes", "short", [(gauge("scheduler_pending_async_api_calls", by="call_type"), "{{call_type}}")],
     "Calls that wait to be sent."),
    ("Configuration", "short", [(gauge("stowage_config_last_reload_successful", how="min"), "file in use"),
                                (gauge("stowage_config_restart_needed", how="max"), "restart needed")],
     "File in use: 0 if the file was refused. Restart needed: 1 if a change needs a restart."),
    ("Version of Kubernetes", "short", [(gauge("stowage_emulated_minor_version", how="max"), "emulated kube-scheduler"),
                                        (gauge("stowage_server_minor_version", how="max"), "API server")],
     "Minor versions: 37 is 1.37. The scheduler follows the API server from 1.35 to 1.38."),
    ("Duration of bindings", "s", quantiles("scheduler_async_api_call_execution_duration_seconds",
                                             'call_type="pod_binding"'), "Until the API server has answered."),
]

# Every replica reports every group.
CONDITIONS = gauge("stowage_group_condition", by="namespace, group, type", how="max")

OPERATOR = [
    "Health",
    *OPERATOR_HEALTH,
    "Overview",
    ("Replicas", "short", [(f"sum(up{{{OF}}})", "up"), (gauge("leader_election_master_status"), "leading")],
     "Running replicas, and how many of them lead. One should lead."),
    ("Reconciles", "ops", [(rate("controller_runtime_reconcile_total", by="controller, result"),
                        "{{controller}} {{result}}")], "Reconciles by controller and result."),
    ("Duration of reconciles", "s", [(quantile(0.99, "controller_runtime_reconcile_time_seconds", by="controller"),
                                  "99 % {{controller}}")], "99th percentile by controller."),
    ("Busy workers", "short", [(gauge("controller_runtime_active_workers", by="controller"), "{{controller}}"),
                               (gauge("controller_runtime_max_concurrent_reconciles", by="controller", how="max"),
                                "{{controller}} limit")], "Busy workers and their limit."),
    "Groups",
    ("Headroom", "short", [(gauge("stowage_shard_headroom_min", by="namespace, group", how="min"),
                            "{{namespace}}/{{group}}")],
     "Available voters above the minimum, in the worst shard. Below zero, the shard has lost its quorum."),
    ("Time at the minimum", "percentunit", [(rate("stowage_time_at_floor_seconds_total", by="namespace, group, cause"),
                                           "{{namespace}}/{{group}} {{cause}}")],
     "Share of time in which a shard lacked a member and could spare no other. Voluntary: caused by the operator."),
    ("Time below the minimum", "percentunit",
     [(rate("stowage_time_below_floor_seconds_total", by="namespace, group, cause"), "{{namespace}}/{{group}} {{cause}}")],
     "Share of time in which a shard had too few available members. Voluntary must stay 0."),
    ("Replicas of groups", "short", [(gauge("stowage_group_replicas", by="namespace, group, state", how="max"),
                                      "{{namespace}}/{{group}} {{state}}")], "By state: desired, ready, available and updated."),
    ("Shards with quorum", "percentunit",
     [(gauge("stowage_group_quorate_shards", by="namespace, group", how="max") + " / " +
       gauge("stowage_group_shards", by="namespace, group", how="max"), "{{namespace}}/{{group}}")],
     "Share of the desired shards."),
    ("Conditions", "short", [(f"sum by (type) (1 - {CONDITIONS})", "not {{type}}"), (f"sum by (type) ({CONDITIONS})", "{{type}}")],
     "Number of groups by condition."),
    ("Quarantined claims", "short", [(gauge("stowage_claims_quarantined", by="namespace, group", how="max") + " > 0",
                                        "{{namespace}}/{{group}}")],
     "Claims of former members of a consensus. You decide whether they may be used again."),
    "Operations on members",
    ("Operations", "ops", [(rate("stowage_operations_total", by="operation, result") + " > 0", "{{operation}} {{result}}")],
     "Attempted operations by result."),
    ("Duration of operations", "s", [(quantile(0.9, "stowage_operation_duration_seconds", 'result="success"', "operation"),
                                      "90 % {{operation}}")],
     "Duration of successful operations on a member."),
    ("Refused disruptions", "ops", [(rate("stowage_quorum_guard_denied_total", by="reason") + " > 0", "{{reason}}"),
                                   (rate("stowage_evictions_total", 'result!="ok"', "result"), "eviction {{result}}")],
     "By reason: PodDisruptionBudget, minimum of the shard, or hook."),
    ("Live reads", "ops", [(rate("stowage_live_reads_total", by="resource") + " > 0", "{{resource}}")],
     "Objects read from the API server instead of a cache."),
    "Work queue",
    ("Depth", "short", [(gauge("workqueue_depth", by="name"), "{{name}}")], "Items that wait for a worker."),
    ("Waiting time", "s", [(quantile(0.99, "workqueue_queue_duration_seconds", by="name"), "99 % {{name}}")],
     "From the change until a worker starts."),
    ("Retries", "ops", [(rate("workqueue_retries_total", by="name"), "{{name}}")], "Items that are retried after a failure."),
    ("Longest running reconcile", "s", [(gauge("workqueue_longest_running_processor_seconds", by="name", how="max"),
                                      "{{name}}")], "Rises steadily if a reconcile hangs."),
    Collapsed("Role probes"),
    ("Failed role probes", "ops", [(rate("stowage_role_probe_failures_total", by="reason"), "{{reason}}")],
     "Probes without a usable answer, by reason."),
    ("Duration of role probes", "s", quantiles("stowage_role_probe_duration_seconds"), "With and without an answer."),
]

COMMON = [
    "API client and process",
    ("Requests", "reqps", [(rate("rest_client_requests_total", by="code"), "{{code}}")], "Requests to the API server by status code."),
    ("Request latency", "s", [(quantile(0.99, "rest_client_request_duration_seconds", by="verb"), "99 % {{verb}}")],
     "By method. Watches count until their first byte."),
    ("Age of watches", "s", [(f"max by (resource) ((time() - stowage_watch_last_contact_timestamp_seconds{{{OF}}}) and stowage_watch_synced{{{OF}}} == 1)",
                              "{{resource}}")], "Time since the last event or bookmark. The API server sends a bookmark about every minute."),
    ("Memory", "bytes", [(gauge("process_resident_memory_bytes", by="instance"), "{{instance}}")], "Resident memory."),
    ("CPU", "short", [(rate("process_cpu_seconds_total", by="instance"), "{{instance}}")], "Used cores."),
    ("Threads and files", "short", [(gauge("process_threads", by="instance"), "threads {{instance}}"),
                                 (gauge("process_open_fds", by="instance"), "files {{instance}}")],
     "Threads and open files."),
]

SOURCE = {"type": "prometheus", "uid": "${datasource}"}


def variables(job):
    def query(name, label, expression, **more):
        return {"name": name, "label": label, "type": "query", "datasource": SOURCE, "query": expression,
                "refresh": 2, "sort": 1, "includeAll": False, "multi": False, **more}

    return [
        {"name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus", "refresh": 1,
         "current": {"text": "default", "value": "default"}},
        {"name": "job", "label": "Job", "type": "query", "datasource": SOURCE, "refresh": 2, "sort": 1,
         "query": f'label_values(stowage_build_info{{program="{job}"}}, job)', "includeAll": False, "multi": False,
         "current": {"text": job, "value": job}},
        query("cluster", "Cluster", 'label_values(up{job="$job"}, cluster)'),
        query("instance", "Instance", 'label_values(up{cluster="$cluster", job="$job"}, instance)',
              includeAll=True, multi=True, allValue=".+", current={"text": "All", "value": "$__all"}),
    ]


def shortest_axis(unit: str, is_rate: bool) -> float:
    """Without this limit, Grafana draws zeros on an axis up to 100. It must be low enough to show small values."""
    return {"percentunit": 1, "s": 0.001, "bytes": 2**20}.get(unit, 0.01 if is_rate else 1)


def time_series(title, unit, targets, description):
    is_rate, is_hourly = (window in targets[0][0] for window in ("[$__rate_interval]", "[1h]"))
    field = {"unit": unit, "custom": {"axisSoftMax": shortest_axis(unit, is_rate)}}
    # Grafana assumes a scrape every 15 seconds, and Prometheus' default is one a minute. With this minimum step,
    # $__rate_interval is at least four minutes, so it always has the two samples that a rate needs.
    step = {"interval": "1m"} if is_rate else {}
    # Points that are more than an hour apart would skip events. This number is enough for 90 days.
    points = {"maxDataPoints": 90 * 24} if is_hourly else {}
    return {
        "type": "timeseries", "title": title, "description": description, "datasource": SOURCE, **points,
        "fieldConfig": {"defaults": field if title == "Headroom" else {**field, "min": 0}, "overrides": []},
        "options": {"legend": {"displayMode": "list", "placement": "bottom", "showLegend": True},
                    "tooltip": {"mode": "multi", "sort": "desc"}},
        "targets": [{"refId": chr(ord("A") + i), "datasource": SOURCE, "expr": expr, "legendFormat": legend, **step}
                    for i, (expr, legend) in enumerate(targets)],
    }


def stat_panel(stat):
    # Grafana shows a missing value in the color of the first step, so that step is neutral.
    steps = [{"value": value, "color": color} for value, color in {None: "text", **stat.colors}.items()]
    names = {str(value): {"text": text, "index": i} for i, (value, text) in enumerate((stat.names or {}).items())}
    return {
        "type": "stat", "title": stat.title, "description": stat.description, "datasource": SOURCE,
        "fieldConfig": {"defaults": {"unit": stat.unit, "decimals": 0, "noValue": "Unknown", "color": {"mode": "thresholds"},
                                     "thresholds": {"mode": "absolute", "steps": steps},
                                     "mappings": [{"type": "value", "options": names}] if names else []},
                        "overrides": []},
        "options": {"reduceOptions": {"calcs": ["last"], "fields": "", "values": False}, "colorMode": "value",
                    "graphMode": "none", "textMode": "auto", "justifyMode": "auto", "orientation": "auto"},
        # A range query would keep showing the last value of a program that has stopped.
        "targets": [{"refId": "A", "datasource": SOURCE, "expr": stat.expression, "legendFormat": stat.legend or stat.title,
                     "instant": True, "range": False}],
    }


def panels(items):
    rows = {}
    for item in items:
        if isinstance(item, str):
            members = rows[item] = []
        else:
            members.append(stat_panel(item) if isinstance(item, Stat) else time_series(*item))
    out, ids, y = [], itertools.count(1), 0
    for title, members in rows.items():
        row = {"id": next(ids), "type": "row", "title": title, "collapsed": isinstance(title, Collapsed), "panels": [],
               "gridPos": {"h": 1, "w": 24, "x": 0, "y": y}}
        out.append(row)
        y += 1
        # Stats take two lines, so that their titles fit on a laptop's screen.
        columns, height = (math.ceil(len(members) / 2), 4) if members[0]["type"] == "stat" else (3, 7)
        width = 24 // columns
        for i, panel in enumerate(members):
            position = {"h": height, "w": width, "x": i % columns * width, "y": y + i // columns * height}
            # Grafana expects the panels of a collapsed row inside it, and those of an open row after it.
            (row["panels"] if row["collapsed"] else out).append({"id": next(ids), **panel, "gridPos": position})
        if not row["collapsed"]:
            y += math.ceil(len(members) / columns) * height
    return out


def dashboard(title, uid, job, rows):
    return {"uid": uid, "title": title, "tags": ["stowage"], "schemaVersion": 37, "version": 1, "editable": True,
            "timezone": "browser", "refresh": "30s", "time": {"from": "now-1h", "to": "now"},
            "templating": {"list": variables(job)}, "annotations": {"list": []}, "links": [],
            "panels": panels(rows)}


def main():
    dashboards = {
        "stowage-scheduler.json": dashboard("Stowage / Scheduler", "stowage-scheduler", "stowage-scheduler",
                                            SCHEDULER + COMMON),
        "stowage-operator.json": dashboard("Stowage / Operator", "stowage-operator", "stowage-operator",
                                           OPERATOR + COMMON),
    }
    write_or_check(ROOT, {FOLDER / name: json.dumps(content, indent=1) + "\n" for name, content in dashboards.items()},
                   "make docs")


if __name__ == "__main__":
    main()
