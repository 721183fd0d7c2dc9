#!/usr/bin/env python3
"""Stands in for kubectl in Cluster.shell. The simulated nodes have no kubelet API, so nsenter does the work of exec."""

import argparse
import http.client
import json
import os
import sys


def execute(flags: list[str], command: list[str]) -> None:
    parser = argparse.ArgumentParser(prog="kubectl exec")
    parser.add_argument("pod")
    parser.add_argument("-n", "--namespace", required=True)
    parser.add_argument("-c", "--container", required=True)
    parser.add_argument("-i", "--stdin", action="store_true")
    given = parser.parse_args(flags)
    nodes = http.client.HTTPConnection(os.environ["STANDIN_ADDRESS"])
    nodes.request("GET", f"/containers/{given.namespace}/{given.pod.removeprefix('pod/')}/{given.container}")
    if (answer := nodes.getresponse()).status != 200:
        sys.exit(answer.read().decode())
    container = json.load(answer)
    if not given.stdin:
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    enter = ["nsenter", f"--target={container['pid']}", "--all", "--preserve-credentials", "--root", "--wd"]
    os.execvpe("nsenter", enter + command, dict(entry.split("=", 1) for entry in container["env"]))


if __name__ == "__main__":
    if sys.argv[1] == "exec":
        end = sys.argv.index("--")
        execute(sys.argv[2:end], sys.argv[end + 1 :])
    os.execv(os.environ["KUBECTL"], ["kubectl", *sys.argv[1:]])
