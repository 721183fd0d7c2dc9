"""What docs/reference/metrics.md says of kube-scheduler's families, held against kube-scheduler's sources: the Go module that the tests'
control plane is built from."""
import fnmatch
import json
import pathlib
import re
import subprocess

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent


def families():
    """All that kube-scheduler defines, by their full names."""
    done = subprocess.run(["go", "mod", "download", "-json", "k8s.io/kubernetes"], cwd=ROOT / "tests/controlplane",
                          capture_output=True, text=True, check=True)
    folder = pathlib.Path(json.loads(done.stdout)["Dir"]) / "pkg/scheduler"
    text = "".join(path.read_text() for path in folder.rglob("metrics.go"))
    subsystems = dict(re.findall(r'(\w+Subsystem)\s*=\s*"(\w+)"', text))
    found = {f"{subsystems[subsystem]}_{name}" for subsystem, name in re.findall(r'Subsystem:\s*(\w+),\s*Name:\s*"(\w+)"', text)}
    if not found:
        raise SystemExit(f"no family is found in {folder}: its sources are written in another way now")
    return found


def unmentioned():
    """Those that the page neither lists nor says to be without a counterpart."""
    named = re.findall(r"`(scheduler_[a-z_*]+)`", (ROOT / "docs/reference/metrics.md").read_text())
    return sorted(family for family in families() if not any(fnmatch.fnmatchcase(family, name) for name in named))
