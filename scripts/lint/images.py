#!/usr/bin/env python3
"""Checks that every image that users are told to run names its registry. With --list, prints the images of the examples.

CRI-O refuses a name without a registry if the node searches several registries.
"""

import pathlib
import re
import subprocess
import sys

PATHS = ["README.md", "docs/*.md", "examples/*.md", "examples/*.yaml", "charts/*/NOTES.txt", "cmd/*/options.cc"]
IMAGE = re.compile(
    r"""(?:(?:^[ -]*|[{,] *)"?image"?: *(?:&\w+ )?|--image[= ])["']?([a-z0-9][\w./:@-]*)(?=["',}]| +[-#"\\]| *$)"""
)
REGISTRY = re.compile(r"([^/]*[.:][^/]*|localhost)/")
# Users build Stowage's own image, and replace this name with the one that they have pushed.
OWN_IMAGE = "stowage:"


def images(paths: list[str]) -> list[tuple[str, str]]:
    """Returns the place and the name of each image."""
    listing = ["git", "ls-files", "--cached", "--others", "--exclude-standard", "--", *paths]
    files = [pathlib.Path(name) for name in subprocess.check_output(listing, text=True).splitlines()]
    return [
        (f"{file}:{number}", image)
        for file in files
        if file.exists()
        for number, line in enumerate(file.read_text().splitlines(), 1)
        for image in IMAGE.findall(line)
        if not image.startswith(OWN_IMAGE)
    ]


def main() -> int:
    if sys.argv[1:] == ["--list"]:
        print(*sorted({image for _, image in images(["examples/*.yaml"])}), sep="\n")
        return 0
    short = [(place, image) for place, image in images(PATHS) if not REGISTRY.match(image)]
    for place, image in short:
        full_name = f"docker.io/{image}" if "/" in image else f"docker.io/library/{image}"
        print(f"{place}: the image {image} names no registry. If it is on Docker Hub, write {full_name}.")
    return 1 if short else 0


if __name__ == "__main__":
    sys.exit(main())
