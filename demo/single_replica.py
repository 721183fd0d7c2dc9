#!/usr/bin/env python3
"""Shows the endpoints of Service shop/single while its only pod moves: one line for each change.

  single_replica.py SLICES.json KUBECTL...

SLICES.json is the API server's list of the Service's EndpointSlices before the move. The watch begins at that list, so it misses no change.
"""

import json
import pathlib
import subprocess
import sys
import time
from collections.abc import Iterable
from typing import Any

Json = dict[str, Any]
DEADLINE = 120


def states_of(endpoint_slice: Json) -> dict[str, str]:
    def state(conditions: Json) -> str:
        return "terminating" if conditions.get("terminating") else "ready" if conditions.get("ready") else "starting"

    return {
        f"{each['targetRef']['name']} on {each['nodeName']}": state(each["conditions"])
        for each in endpoint_slice.get("endpoints") or []
    }


def follow(first: Json, events: Iterable[Json]) -> None:
    begin, shown = time.monotonic(), states_of(first)
    (old,) = shown
    print(f"  {0:5.1f} s  {old}: ready")
    for event in events:
        states = states_of(event["object"])
        if states != shown:
            print(
                f"  {time.monotonic() - begin:5.1f} s  "
                + "; ".join(f"{pod}: {state}" for pod, state in states.items()),
                flush=True,
            )
        shown = states
        if "ready" not in states.values():
            sys.exit("The Service has no ready endpoint.")
        if old not in states:
            print("  The Service had a ready endpoint at all times.")
            return
    sys.exit(f"The pod has not moved after {DEADLINE} s.")


def main() -> None:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    listed = json.loads(pathlib.Path(sys.argv[1]).read_text())
    path = (
        "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices?labelSelector=kubernetes.io/service-name=single"
        f"&watch=1&timeoutSeconds={DEADLINE}&resourceVersion={listed['metadata']['resourceVersion']}"
    )
    with subprocess.Popen([*sys.argv[2:], "get", "--raw", path], stdout=subprocess.PIPE) as watch:
        try:
            follow(listed["items"][0], map(json.loads, watch.stdout or ()))
        finally:
            watch.terminate()


if __name__ == "__main__":
    main()
