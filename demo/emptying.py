#!/usr/bin/env python3
"""Watches the pods of namespace shop while a plan is carried out: one line for each node that becomes empty.

  emptying.py PLAN.json PODS.json KUBECTL...

PLAN.json is what `kubectl stowage rebalance -o json` prints. PODS.json is the API server's list of the pods before the first move.
The watch begins at that list, so it misses no moment at which a pod is unavailable.
"""

import collections
import json
import pathlib
import subprocess
import sys
import time
from collections.abc import Iterable
from typing import Any

Json = dict[str, Any]
DEADLINE = 300


def ready_by_app(pods: Iterable[Json]) -> collections.Counter[str]:
    return collections.Counter(
        pod["metadata"]["labels"]["app"]
        for pod in pods
        if "deletionTimestamp" not in pod["metadata"]
        and any(each["type"] == "Ready" and each["status"] == "True" for each in pod["status"].get("conditions", []))
    )


def follow(plan: Json, listed: list[Json], events: Iterable[Json]) -> None:
    pods = {pod["metadata"]["uid"]: pod for pod in listed}
    left = {step["node"] for step in plan["steps"] if step["moves"]}
    wanted, fewest = ready_by_app(listed), ready_by_app(listed)
    begin, evicted = time.monotonic(), 0
    for event in events:
        uid = event["object"]["metadata"]["uid"]
        pods[uid] = event["object"]
        if event["type"] == "DELETED":
            del pods[uid]
            evicted += 1
        ready = ready_by_app(pods.values())
        fewest &= ready
        for node in left - {pod["spec"].get("nodeName") for pod in pods.values()}:
            left.remove(node)
            print(
                f"  {time.monotonic() - begin:5.1f} s  {node:<10} is empty; {evicted:3} moves so far, "
                f"{ready.total()} of {wanted.total()} pods are ready",
                flush=True,
            )
        if not left and ready == wanted:
            print(
                "  Fewest ready pods at any time:\n  "
                + ", ".join(f"{app} {fewest[app]}/{count}" for app, count in wanted.items())
            )
            return
    unready = wanted - ready_by_app(pods.values())
    sys.exit(
        f"The plan is not done after {time.monotonic() - begin:.0f} s. Not empty: {', '.join(sorted(left)) or 'none'}. "
        f"Deployments with unready pods: {', '.join(unready) or 'none'}."
    )


def main() -> None:
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    plan, listed = (json.loads(pathlib.Path(name).read_text()) for name in sys.argv[1:3])
    path = f"/api/v1/namespaces/shop/pods?watch=1&timeoutSeconds={DEADLINE}&resourceVersion={listed['metadata']['resourceVersion']}"
    with subprocess.Popen([*sys.argv[3:], "get", "--raw", path], stdout=subprocess.PIPE) as watch:
        try:
            follow(plan, listed["items"], map(json.loads, watch.stdout or ()))
        finally:
            watch.terminate()


if __name__ == "__main__":
    main()
