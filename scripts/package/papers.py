#!/usr/bin/env python3
"""Writes the SBOM of a .deb or of the plugin's tarball into its tree, and the licences of what it holds of other projects.

scripts/package/papers.py deb|tarball BUILD_DIR ROOT      standard input: the paths of the libraries that the programs load
"""

import json
import pathlib
import re
import shutil
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "image"))
import sbom

COMMON_LICENSES = pathlib.Path("/usr/share/common-licenses")


def copy_licences(packages: set[str], folder: pathlib.Path, with_common: bool) -> None:
    """Debian's copyright files only refer to the text of common licences, which other systems do not have."""
    folder.mkdir(parents=True)
    for name in {package.split(":")[0] for package in packages}:
        text = pathlib.Path(f"/usr/share/doc/{name}/copyright").read_bytes()
        (folder / name).write_bytes(text)
        for common in set(re.findall(rb"common-licenses/([\w.-]*\w)", text)) if with_common else ():
            if (source := COMMON_LICENSES / common.decode()).is_file():
                shutil.copyfile(source, folder / source.name)


def main() -> None:
    kind, build, root = sys.argv[1], sys.argv[2], pathlib.Path(sys.argv[3])
    known = sbom.owners()
    libraries = {sbom.owner_of(path, known) for path in sys.stdin.read().split()}
    compiled_in = sbom.compiled_in(build, known)
    if kind == "deb":
        doc = root / "usr/share/doc/stowage"
        programs = {f"/usr/bin/{p.name}": p for p in sorted((root / "usr/bin").iterdir()) if "_complete" not in p.name}
        document = sbom.document(
            build, ("SPDXRef-deb", "stowage", "INSTALL"), programs, libraries | {"tzdata"}, "DEPENDS_ON"
        )
        copy_licences(compiled_in, doc / "licenses", with_common=False)
    else:
        doc = root / "share/doc/stowage"
        programs = {"./lib/kubectl-stowage": root / "lib/kubectl-stowage"}
        document = sbom.document(build, ("SPDXRef-tarball", "kubectl-stowage", "ARCHIVE"), programs, libraries)
        copy_licences(libraries | compiled_in, doc / "licenses", with_common=True)
    (doc / "sbom.spdx.json").write_text(json.dumps(document, indent=1) + "\n")


if __name__ == "__main__":
    main()
