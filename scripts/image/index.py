#!/usr/bin/env python3
"""index.py LAYOUT NAME: joins the images of an OCI layout, each named after its architecture, into an image index called NAME.

Prints the digest of the index. The format: https://github.com/opencontainers/image-spec/blob/main/image-index.md
"""

import hashlib
import json
import pathlib
import sys

NAME = "org.opencontainers.image.ref.name"
INDEX = "application/vnd.oci.image.index.v1+json"


def main() -> None:
    layout, name = pathlib.Path(sys.argv[1]), sys.argv[2]
    images = json.loads((layout / "index.json").read_text())["manifests"]
    for image in images:
        image["platform"] = {"architecture": image.pop("annotations")[NAME], "os": "linux"}
    index = json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": images}).encode()
    digest = hashlib.sha256(index).hexdigest()
    (layout / "blobs/sha256" / digest).write_bytes(index)
    entry = {"mediaType": INDEX, "digest": f"sha256:{digest}", "size": len(index), "annotations": {NAME: name}}
    (layout / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": [entry]}))
    print(entry["digest"])


if __name__ == "__main__":
    main()
