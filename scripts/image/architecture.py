#!/usr/bin/env python3
"""scripts/image/architecture.py ARCHIVE ARCH: fails unless the image says that it is for ARCH, and its programs are.

A builder labels an image without looking at its files, and a node chooses the image by that label.
"""

import sys

import archive

# e_machine of the ELF header, by Debian's names.
MACHINES = {62: "amd64", 183: "arm64"}


def mismatches(image: archive.Image, wanted: str) -> list[str]:
    found = []
    if (label := image.config.get("architecture")) != wanted:
        found.append(f"the image says that it is for {label}, not for {wanted}")
    for path, file in image.files().items():
        if path.startswith("usr/bin/") and file.content.startswith(b"\x7fELF"):
            machine = MACHINES.get(int.from_bytes(file.content[18:20], "little"), "another architecture")
            if machine != wanted:
                found.append(f"/{path} is a program for {machine}, not for {wanted}")
    return found


def main() -> int:
    found = mismatches(archive.Image(sys.argv[1]), sys.argv[2])
    for text in found:
        print(f"error: {text}", file=sys.stderr)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
