"""Plays a CSI driver: a snapshot is a copy of a frozen member's folder, and a restored volume is a copy of that."""

import pathlib
import tempfile
import uuid

from api_server import run
from cluster import Cluster, Object
from workloads import Group


def duplicate(cluster: Cluster, folder: pathlib.Path) -> pathlib.Path:
    copy = pathlib.Path(tempfile.mkdtemp(prefix="copy.", dir=cluster.folder))
    run("cp", "--archive", "--sparse=always", f"{folder}/.", copy)
    return copy


def snapshot(group: Group, pod: Object) -> pathlib.Path:
    cluster, node = group.cluster, pod["spec"]["nodeName"]
    _, folder = cluster.volume(group.namespace, f"data-{pod['metadata']['name']}")
    cluster.tell_nodes("nodes", node, "freeze")
    try:
        return duplicate(cluster, folder)
    finally:
        cluster.tell_nodes("nodes", node, "restore")


def restored(group: Group, ordinal: int, source: pathlib.Path) -> list[Object]:
    """A volume with a copy of the folder, and the member's claim for it. The claim is pending until both are applied."""
    template = group.objects()[-1]["spec"]["volumeClaimTemplates"][0]["spec"]
    name, claim = f"restored-{uuid.uuid4()}", f"data-{group.name}-0-{ordinal}"
    volume = {
        "storageClassName": "folders",
        "accessModes": template["accessModes"],
        "capacity": template["resources"]["requests"],
        "hostPath": {"path": str(duplicate(group.cluster, source))},
        "claimRef": {"namespace": group.namespace, "name": claim},
    }
    return [
        {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}, "spec": volume},
        {
            "apiVersion": "v1",
            "kind": "PersistentVolumeClaim",
            "metadata": {"name": claim},
            "spec": {**template, "volumeName": name},
        },
    ]
