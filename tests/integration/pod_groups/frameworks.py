"""The PodGroup and the pods that six frameworks write for a job of three pods. Each function names the source that it follows."""

import dataclasses

from gang_cluster import GPU, OURS, pod

VOLCANO, PLUGINS = "scheduling.volcano.sh/v1beta1", "scheduling.x-k8s.io/v1alpha1"
PENDING = {"status": {"phase": "Pending"}}
TASK = "volcano.sh/task-spec"


@dataclasses.dataclass
class Job:
    group: dict
    pods: list
    later: list = dataclasses.field(default_factory=list)  # created once the first pods run
    waits_for_phase: bool = False
    group_comes_last: bool = False


def pod_group(api, name, minimum=3, **spec):
    return {
        "apiVersion": api,
        "kind": "PodGroup",
        "metadata": {"name": name},
        "spec": {"minMember": minimum, "minResources": {"cpu": "3", "memory": "3Gi", GPU: "24"}, **spec},
    }


def members(group, roles, scheduler=OURS, role_label="role", with_task=False):
    name = group["metadata"]["name"]

    def meta(role):
        if group["apiVersion"] == PLUGINS:
            return {"labels": {role_label: role, "scheduling.x-k8s.io/pod-group": name}}
        return {
            "labels": {role_label: role},
            "annotations": {"scheduling.k8s.io/group-name": name, **({TASK: role} if with_task else {})},
        }

    return [pod(f"{name}-{role}-{i}", meta(role), scheduler) for i, role in enumerate(roles)]


def spark():
    """kubeflow/spark-operator 2.5.0, internal/scheduler."""
    for group, scheduler in (
        (pod_group(VOLCANO, "spark-pi-pg", 1) | PENDING, "volcano"),
        (pod_group(PLUGINS, "pi-pg", 1), OURS),
    ):
        driver, *executors = members(group, ("driver", "executor", "executor"), scheduler, "spark-role")
        yield Job(group, [driver], executors)


def trainer():
    """kubeflow/trainer 2.2.0, pkg/runtime/framework/plugins."""
    for group in (pod_group(VOLCANO, "train"), pod_group(PLUGINS, "train", scheduleTimeoutSeconds=60)):
        yield Job(group, members(group, ["node"] * 3, OURS, "jobset.sigs.k8s.io/replicatedjob-name"))


def training_operator():
    """kubeflow/training-operator 1.9.3, pkg/controller.v1/control/podgroup_control.go."""
    for group, scheduler in (
        (pod_group(VOLCANO, "torch", queue="default") | {"status": {}}, "volcano"),
        (pod_group(PLUGINS, "torch"), OURS),
    ):
        pods = members(
            group, ("master", "worker", "worker"), scheduler, "training.kubeflow.org/replica-type", with_task=True
        )
        yield Job(group, pods, waits_for_phase=scheduler == "volcano")


def mpi_operator():
    """kubeflow/mpi-operator 0.8.0, pkg/controller/podgroup.go."""
    for group, scheduler in (
        (pod_group(VOLCANO, "mpi") | {"status": {}}, "volcano"),
        (pod_group(PLUGINS, "mpi", scheduleTimeoutSeconds=0), OURS),
    ):
        yield Job(group, members(group, ("worker", "worker", "launcher"), scheduler, "training.kubeflow.org/job-role"))


def kuberay():
    """ray-project/kuberay 1.6.2, ray-operator/controllers/ray/batchscheduler: two RayClusters and a RayJob."""
    for group, scheduler in (
        (pod_group(VOLCANO, "ray-serve-pg") | PENDING, "volcano"),
        (pod_group(PLUGINS, "serve"), "scheduler-plugins-scheduler"),
    ):
        yield Job(group, members(group, ("headgroup", "workers", "workers"), scheduler, "ray.io/group", with_task=True))
    group = (
        pod_group(
            VOLCANO, "ray-tune-pg", 2, queue="research", networkTopology={"mode": "soft", "highestTierAllowed": 1}
        )
        | PENDING
    )
    *cluster, submitter = members(
        group, ("headgroup", "workers", "submittergroup"), "volcano", "ray.io/group", with_task=True
    )
    yield Job(group, cluster, [submitter])


def leader_worker_set():
    """kubernetes-sigs/lws 0.8.0, pkg/schedulerprovider: LeaderCreated and LeaderReady. The leader's pod owns the PodGroup."""
    for minimum in (3, 1):
        group = pod_group(VOLCANO, "model-0-5d8f7c", minimum) | {"status": {}}
        pods = members(group, ("0", "1", "2"), OURS, "leaderworkerset.sigs.k8s.io/worker-index")
        yield Job(group, pods[:minimum], pods[minimum:], group_comes_last=True)


def jobs():
    return {
        f"{framework.__name__.replace('_', '-')}-{i}": job
        for framework in (spark, trainer, training_operator, mpi_operator, kuberay, leader_worker_set)
        for i, job in enumerate(framework())
    }
