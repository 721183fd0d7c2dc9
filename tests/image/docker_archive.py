"""docker_archive.py classic|containerd ARCHIVE: rewrites an archive of stand_in.py in the OCI layout of Docker 25 and later.

Docker's classic store saves uncompressed layers (moby/moby#47072). Its containerd store wraps the image in an index.
"""

import hashlib
import io
import json
import sys
import tarfile


def main(store: str, path: str) -> None:
    with tarfile.open(path) as archive:
        saved = {member.name: archive.extractfile(member).read() for member in archive if member.isfile()}
    files = {"oci-layout": b'{"imageLayoutVersion": "1.0.0"}'}

    def blob(kind: str, content: bytes) -> dict[str, object]:
        digest = hashlib.sha256(content).hexdigest()
        files[f"blobs/sha256/{digest}"] = content
        return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": f"sha256:{digest}", "size": len(content)}

    def document(kind: str, **fields: object) -> dict[str, object]:
        header = {"schemaVersion": 2, "mediaType": f"application/vnd.oci.image.{kind}"}
        return blob(kind, json.dumps(header | fields).encode())

    image = json.loads(saved["manifest.json"])[0]
    config = saved[image["Config"]]
    layers = [blob("layer.v1.tar", saved[name]) for name in image["Layers"]]
    top = document("manifest.v1+json", config=blob("config.v1+json", config), layers=layers)
    if store == "containerd":
        platform = {"os": "linux", "architecture": json.loads(config)["architecture"]}
        top = document("index.v1+json", manifests=[top | {"platform": platform}])
    files["index.json"] = json.dumps({"schemaVersion": 2, "manifests": [top]}).encode()
    with tarfile.open(path, "w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))


if __name__ == "__main__":
    main(*sys.argv[1:])
