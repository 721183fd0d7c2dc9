"""A stand-in for docker and podman. It builds nothing, and runs the given plugin in an empty root without a network."""

import itertools
import json
import os
import pathlib
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
# Only the system's programs and libraries are visible, and they are read-only.
ENTER = r"""
root=$1 plugin=$2 program=$3
shift 3
mount -t tmpfs none "$root"
mkdir "$root/usr" "$root/stowage"
mount --rbind -o ro /usr "$root/usr"
cp -P /bin /lib* "$root"
cp "$plugin" "$program" "$root/stowage"
exec "$(PATH=$PATH:/usr/sbin command -v chroot)" "$root" /usr/bin/env -i PATH=/usr/bin:/stowage "$@"
"""


def main() -> None:
    folder, plugin, name, *words = sys.argv[1:]
    state = pathlib.Path(folder)
    with open(state / "calls", "a") as calls:
        print(json.dumps([name, *words]), file=calls)
    if (state / f"{name}-{words[0]}-fails").exists():
        sys.exit(f"{name} {words[0]} has failed")
    # This file lists the image's tags, and its content also serves as the image's ID.
    image = state / "image"
    tags = image.read_text().split() if image.exists() else []
    match words:
        case ["info"] | ["rmi", _]:
            pass
        case ["image", "inspect", *_, tag]:
            print(image.read_text() if tag in tags else sys.exit("no such image"))
        case ["build", *options]:
            print("the progress of the build")
            if "--load" in options or not (state / "builder-keeps-images").exists():
                image.write_text(" ".join(value for flag, value in itertools.pairwise(options) if flag == "--tag"))
        case ["run", "--rm", "--interactive", "--network=none", "--env", variable, tag, *command] if tag in tags:
            places = [tempfile.mkdtemp(dir=state), plugin, ROOT / "scripts/simulate/in_container.py"]
            unshare = ["unshare", "--map-root-user", "--mount", "--net"]
            os.execvp("unshare", [*unshare, "sh", "-ec", ENTER, "sh", *places, variable, *command])
        case _:
            sys.exit(f"unexpected command: {words}")


if __name__ == "__main__":
    main()
