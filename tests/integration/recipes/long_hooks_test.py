#!/usr/bin/env python3
"""Upgrades the operator from the last release to BUILD while each kind of hook runs, and does the same for the rollback.

Every operation must end, and no hook that changes the shard may run twice. Each leader's Service must select by role
again. The agents are real, and come from the
operator that created the group. Their commands write to a log, and wait for a file.

tests/integration/recipes/long_hooks_test.py BUILD
"""

import collections
import contextlib
import json
import pathlib
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
from api_server import run, wait_for
from cluster import IMAGE, ROOT, Cluster, Object
from workloads import PATIENCE, open_cluster

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
RELEASED_IMAGE, SHELL_IMAGE = "stowage:released", "example.test/shell:1"
RESTART = {"restartTime": "2020-01-01T00:00:00Z"}
# For each hook: the size of its group, and the edit that calls it.
EDITS: dict[str, tuple[Object, Object]] = {
    "join": ({"replicas": 1}, {"replicas": 2}),
    "leave": ({"replicas": 2}, {"replicas": 1}),
    "removeShard": ({"replicas": 1, "shards": 2}, {"shards": 1}),
    "switchover": ({"replicas": 2}, RESTART),
    "preDisruption": ({"replicas": 2}, RESTART),
    "postRestart": ({"replicas": 2}, RESTART),
}
CHECKS = ("preDisruption", "postRestart")  # These run for every call.
ROLE = """read -r leader term <"/shared/leader-$STOWAGE_SHARD" || { leader=0 term=1; }
if [ "$leader" = "$STOWAGE_ORDINAL" ]; then echo leader "$term"; else echo follower "$term"; fi"""
HOOK = """echo "start $STOWAGE_HOOK $STOWAGE_SUBJECT" >>/shared/log
while [ -e "/shared/hold-$STOWAGE_HOOK" ]; do sleep 0.5; done
if [ "$STOWAGE_HOOK" = switchover ]; then
  echo "${STOWAGE_CANDIDATE##*-} 2" >/shared/next && mv /shared/next "/shared/leader-$STOWAGE_SHARD"
fi
echo "end $STOWAGE_HOOK $STOWAGE_SUBJECT" >>/shared/log"""


class HeldGroup:
    """A group in which the test decides when one hook ends."""

    def __init__(self, cluster: Cluster, hook: str, name: str) -> None:
        self.cluster, self.hook, self.name = cluster, hook, name
        self.folder = cluster.folder / name
        self.folder.mkdir()
        for shard in range(2):
            (self.folder / f"leader-{shard}").write_text("0 1\n")
        container = {"name": "main", "image": SHELL_IMAGE, "command": ["sleep", "infinity"]}
        pod = {
            "terminationGracePeriodSeconds": 1,
            "containers": [container | {"volumeMounts": [{"name": "shared", "mountPath": "/shared"}]}],
            "volumes": [{"name": "shared", "hostPath": {"path": str(self.folder)}}],
        }
        hooks = {one: {"command": ["sh", "-ec", HOOK], "timeoutSeconds": PATIENCE} for one in EDITS}
        spec = EDITS[hook][0] | {
            "consensus": {"type": "PrimaryReplica"},
            "shardScaleInPolicy": "Allow",
            "agent": hooks | {"role": {"command": ["sh", "-ec", ROLE]}},
            "services": {"ports": [{"name": "db", "port": 5432}], "client": {"policy": "Create", "roles": ["leader"]}},
            "template": {"spec": pod},
        }
        kind = {"apiVersion": "stowage.dev/v1alpha1", "kind": "StatefulGroup"}
        cluster.apply("default", [kind | {"metadata": {"name": name}, "spec": spec}])

    def patch(self, body: Object, *flags: str) -> None:
        self.cluster.kubectl("patch", "statefulgroup", self.name, "--type=merge", "-p", json.dumps(body), *flags)

    def begin(self) -> None:
        (self.folder / "log").write_text("")
        (self.folder / f"hold-{self.hook}").touch()
        self.patch({"spec": EDITS[self.hook][1]})

    def pin_service(self) -> None:
        """An operator leaves this selector behind if it stops just after the leader has stepped down."""
        patch = {"spec": {"selector": {"stowage.dev/role": None, "stowage.dev/ordinal": "0"}}}
        self.cluster.kubectl("patch", "service", f"{self.name}-0-leader", "--type=merge", "-p", json.dumps(patch))

    def selector(self) -> dict[str, str]:
        return self.cluster.get(f"/api/v1/namespaces/default/services/{self.name}-0-leader")["spec"]["selector"]

    def release(self) -> None:
        (self.folder / f"hold-{self.hook}").unlink()

    def log(self) -> list[list[str]]:
        return [line.split() for line in (self.folder / "log").read_text().splitlines()]

    def await_hook(self, event: str) -> None:
        wait_for(f"{self.name}: {event}", lambda: [event, self.hook] in [line[:2] for line in self.log()], PATIENCE)

    def await_status(self, ready: bool) -> None:
        def is_reached() -> bool:
            group = self.cluster.get(f"/apis/stowage.dev/v1alpha1/namespaces/default/statefulgroups/{self.name}")
            status = group.get("status", {})
            return status.get("observedGeneration") == group["metadata"]["generation"] and (
                not ready or any(one["reason"] == "AllReady" for one in status["conditions"])
            )

        wait_for(f"{self.name} has a status, ready: {ready}", is_reached, PATIENCE, 0.5)


class LongHooks(unittest.TestCase):
    def setUp(self) -> None:
        self.released = pathlib.Path(run(ROOT / "tests/tools/released.sh", "operator")) / "build/dev"

    def change_operator(self, first: tuple[str, pathlib.Path], second: tuple[str, pathlib.Path]) -> None:
        cluster = open_cluster(self.enterContext(contextlib.ExitStack()), BUILD, systems=[])
        cluster.kill_operator()
        cluster.start_operator(*first)
        images = {IMAGE: manifests.agents(BUILD), RELEASED_IMAGE: manifests.agents(self.released)}
        cluster.start_nodes(["pool"], images | {SHELL_IMAGE: ["/usr/bin/sleep"]})
        # The early hooks end while no operator runs, and the late ones after the next has taken over.
        early, late = (
            [HeldGroup(cluster, hook, f"{hook.lower()}-{when}") for hook in EDITS] for when in ("early", "late")
        )
        for group in early + late:
            group.await_status(ready=True)
        selectors = {group: group.selector() for group in early + late}
        for group in early + late:
            group.begin()
        for group in early + late:
            group.await_hook("start")
        cluster.kill_operator()
        for group in early:
            group.release()
            group.await_hook("end")
            if group.hook == "switchover":
                group.pin_service()
        for group in late:
            group.patch({"status": {"observedGeneration": None}}, "--subresource=status")
        cluster.start_operator(*second)
        for group in late:
            group.await_status(ready=False)
            group.release()
        for group in early + late:
            group.await_status(ready=True)
            group.await_hook("end")
            starts = [(hook, pod) for event, hook, pod in group.log() if event == "start" and hook not in CHECKS]
            self.assertEqual([run for run, count in collections.Counter(starts).items() if count > 1], [], group.name)
            self.assertEqual(group.selector(), selectors[group])

    def test_upgrade(self) -> None:
        self.change_operator((RELEASED_IMAGE, self.released), (IMAGE, BUILD))

    def test_rollback(self) -> None:
        self.change_operator((IMAGE, BUILD), (RELEASED_IMAGE, self.released))


if __name__ == "__main__":
    unittest.main()
