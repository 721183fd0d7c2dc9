"""Pods on both sides of each condition of charts/stowage/templates/routing.yaml, for routing.py."""

REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"
ROUTED_GANGS = (
    "scheduling.k8s.io/group-name",
    "scheduling.volcano.sh/group-name",
    "scheduling.x-k8s.io/pod-group",
    "stowage.dev/pod-group",
    "stowage.dev/min-count",
    "kueue.x-k8s.io/pod-group-name",
)
REFUSED_GANGS = (
    "gang.scheduling.koordinator.sh/name",
    "yunikorn.apache.org/task-group-name",
    "pod-group-name",
    "pod-group.scheduling.sigs.k8s.io",
    "pod-group.scheduling.sigs.k8s.io/name",
)
CONTAINER = {"name": "main", "image": "example.org/pod:1"}
EXISTS = {"key": "a", "operator": "Exists"}


def pod(name, meta=None, **spec):
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "namespace": "shop", **(meta or {})},
        "spec": {"containers": [CONTAINER], **spec},
    }


def owned_by(kind):
    return {
        "ownerReferences": [{"apiVersion": "apps/v1", "kind": kind, "name": "owner", "uid": "1", "controller": True}]
    }


def constraint(key, **more):
    return {"maxSkew": 1, "topologyKey": key, "whenUnsatisfiable": "ScheduleAnyway", **more}


def at_the_limits(excess):
    """One pod for each limit of the scheduler."""
    term = {"topologyKey": "zone"}
    terms = {REQUIRED: [term] * (127 + excess), PREFERRED: [{"weight": 1, "podAffinityTerm": term}]}
    field = {"matchFields": [{"key": "metadata.name", "operator": "NotIn", "values": ["n"]}]}

    def nodes(expressions):
        return {
            REQUIRED: {"nodeSelectorTerms": [{"matchExpressions": expressions}]},
            PREFERRED: [{"weight": 1, "preference": field}],
        }

    selector = {"matchLabels": {"b": "1"}, "matchExpressions": [EXISTS]}
    nine_entries = {
        **term,
        "labelSelector": selector,
        "namespaceSelector": selector,
        "namespaces": ["shop"],
        "matchLabelKeys": ["c"],
        "mismatchLabelKeys": ["d"],
    }
    long_list = {"key": "a", "operator": "NotIn", "values": [str(i) for i in range(9988 + excess)]}
    return [
        pod(
            f"volumes-{excess}",
            automountServiceAccountToken=False,
            volumes=[{"name": f"v{i}", "persistentVolumeClaim": {"claimName": f"v{i}"}} for i in range(256 + excess)],
        ),
        pod(f"affinity-{excess}", affinity={"podAffinity": terms}),
        pod(f"anti-affinity-{excess}", affinity={"podAntiAffinity": terms}),
        pod(f"constraints-{excess}", topologySpreadConstraints=[constraint(f"k{i}") for i in range(128 + excess)]),
        pod(f"requirements-{excess}", affinity={"nodeAffinity": nodes([EXISTS] * (999 + excess))}),
        pod(
            f"entries-{excess}",
            {"labels": {"c": "1", "d": "1"}},
            topologySpreadConstraints=[constraint("zone", labelSelector=selector)],
            affinity={"nodeAffinity": nodes([long_list]), "podAntiAffinity": {REQUIRED: [nine_entries]}},
        ),
    ]


def members(name, keys):
    return [
        pod(f"{name}-{where}-{i}", {where: {key: "2"}})
        for i, key in enumerate(keys)
        for where in ("labels", "annotations")
    ]


def routed():
    return [
        pod("plain"),
        pod("explicit", schedulerName="default-scheduler"),
        pod("annotated", {"annotations": {"a": "b"}}),
        pod("of-gke", schedulerName="gke.io/optimize-utilization-scheduler"),
        pod(
            "empty-fields",
            {"annotations": {}, "labels": {}},
            resourceClaims=[],
            nodeName="",
            affinity={"nodeAffinity": {PREFERRED: [{"weight": 1, "preference": {}}]}, "podAffinity": {}},
        ),
        pod("replica", owned_by("ReplicaSet")),
        pod("gated", schedulingGates=[{"name": "a"}]),
        *members("gang", ROUTED_GANGS),
        pod("two-marks", {"labels": {ROUTED_GANGS[0]: "a", REFUSED_GANGS[0]: "a"}}),
        pod("gpu", containers=[{**CONTAINER, "resources": {"limits": {"nvidia.com/gpu": 1}}}]),
        *at_the_limits(0),
    ]


def left_alone(minor):
    device = {**CONTAINER, "name": "device", "resources": {"limits": {"deviceclass.resource.kubernetes.io/gpu": 1}}}
    pods = [
        pod("opted-out", {"labels": {"stowage.dev/schedule": "false"}}),
        pod("of-another", schedulerName="another"),
        pod("of-another-of-gke", schedulerName="gke.io/high-throughput-scheduler"),
        pod("daemon-of-gke", owned_by("DaemonSet"), schedulerName="gke.io/optimize-utilization-scheduler"),
        pod("capital", {"labels": {"stowage.dev/schedule": "False"}}),
        pod("bound", nodeName="n"),
        pod("mirror", {"annotations": {"kubernetes.io/config.mirror": "1"}}, nodeName="n"),
        pod("daemon", owned_by("DaemonSet")),
        pod("claim", resourceClaims=[{"name": "a", "resourceClaimName": "a"}]),
        pod("device", containers=[device]),
        pod("of-hami-hcu", containers=[{**CONTAINER, "resources": {"limits": {"hygon.com/hcumem": 1}}}]),
        pod("of-hami", containers=[{**CONTAINER, "resources": {"limits": {"nvidia.com/gpumem": 3000}}}]),
        pod("init-device", initContainers=[device]),
        *at_the_limits(1),
    ]
    pods += members("refused", REFUSED_GANGS)
    pods += [
        pod(f"in-{namespace}", {"namespace": namespace})
        for namespace in ("default", "kube-system", "router", "monitoring")
    ]
    if minor == 36:  # later versions: tests/integration/pod_groups
        pods.append(pod("group", schedulingGroup={"podGroupName": "a"}))
    return pods
