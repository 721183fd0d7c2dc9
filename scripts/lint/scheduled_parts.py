#!/usr/bin/env python3
"""Checks that a scheduled workflow runs each part of `make full`. Run it in the root of the checkout."""

import pathlib
import subprocess
import sys

import yaml

# The parts that need no schedule, each with its reason.
UNSCHEDULED = {
    "demo": ".ci/run runs it for every change",
    "install": ".ci/run runs it for every change",
    "lint": ".ci/run runs it for every change",
}


def scheduled_parts() -> set[str]:
    parts = set()
    for path in pathlib.Path(".github/workflows").glob("*.yaml"):
        # Other loaders read the key `on` as a boolean.
        workflow = yaml.load(path.read_text(), yaml.BaseLoader)
        for job in workflow["jobs"].values():
            if "schedule" in workflow["on"] and job.get("uses") == "./.github/workflows/part.yaml":
                parts.update(job["strategy"]["matrix"]["part"])
    return parts


def main() -> None:
    parts = set(subprocess.check_output(["scripts/full.sh", "--list"], text=True).split())
    named = scheduled_parts() | {part for part, reason in UNSCHEDULED.items() if reason}
    for part in sorted(parts - named):
        print(
            f"No workflow runs the part {part}. Add it to nightly.yaml or weekly.yaml, or give a reason in {sys.argv[0]}"
        )
    for part in sorted(named - parts):
        print(f"scripts/full.sh has no part {part}. Remove it from the workflows and from {sys.argv[0]}")
    sys.exit(parts != named)


if __name__ == "__main__":
    main()
