"""Reads the busiest hour of a trace of CI jobs, and turns its jobs into pods."""

import collections
import csv
import pathlib
import uuid
from typing import NamedTuple

import objects
from workloads import Json

HOUR = 3600


class Job(NamedTuple):
    start: float
    duration: float
    key: str
    cores: float
    gib: float


def rows_of(file: pathlib.Path) -> list[dict[str, str]]:
    with file.open(newline="") as lines:
        return list(csv.DictReader(lines))


def node_size(trace: pathlib.Path) -> tuple[float, float]:
    """Returns the cores and GiB that pools.csv, in the trace's folder, gives its nodes."""
    for row in rows_of(trace.with_name("pools.csv")):
        if row["trace"] == trace.name and float(row["gpu"]) == 0:
            return float(row["cpu"]), float(row["memory"])
    raise ValueError(f"pools.csv has no node type without GPUs for {trace.name}")


def busiest_hour(trace: pathlib.Path) -> tuple[int, list[Job]]:
    """Returns the full hour in which the most jobs start, and those jobs. Their starts count from that hour."""
    hours = collections.defaultdict(list)
    for row in rows_of(trace):
        hour, start = divmod(float(row["start"]), HOUR)
        hours[int(hour)].append(Job(start, float(row["duration"]), row["key"], float(row["cpu"]), float(row["memory"])))
    return max(hours.items(), key=lambda each: len(each[1]))


def pod_of(job: Job, **spec: object) -> Json:
    """Like Prow's pods, this pod has a UUID as its name, no owner, and the name of its job in a label."""
    metadata = {
        "name": str(uuid.uuid4()),
        "labels": {"created-by-prow": "true", "prow.k8s.io/job": job.key},
        # A pod can be bound just as Karpenter starts to remove its node. Karpenter would then evict it.
        "annotations": {"prow.k8s.io/job": job.key, "karpenter.sh/do-not-disrupt": "true"},
    }
    spec |= objects.pod_spec(job.cores, job.gib) | {"restartPolicy": "Never"}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}
