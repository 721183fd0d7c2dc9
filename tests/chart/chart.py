"""What the tests of the chart share: helm, rendering, and rights as sets that can be compared."""
import os
import pathlib
import re
import subprocess

import yaml

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
CHART = ROOT / "charts/stowage"
CI = sorted((CHART / "ci").glob("*-values.yaml"))
TOOLS = str(ROOT / "tests/tools/tools.sh")
CONTROLPLANE = str(ROOT / "tests/controlplane/controlplane.sh")
HELMS = ("helm", "helm4")
KUBE = ["--kube-version", "1.36.3"]
PEM = "-----BEGIN CERTIFICATE-----"


def command(*words, stdin=None, env=None, check=True):
    done = subprocess.run([str(w) for w in words], input=stdin, capture_output=True, text=True,
                          env={**os.environ, **(env or {})}, check=False)
    if check and done.returncode:
        raise AssertionError(f"{' '.join(str(w) for w in words)}\n{done.stdout}{done.stderr}")
    return done


def tool(name):
    """The path of a program of tests/tools, built when it is not there."""
    command(TOOLS, "build", name)
    return command(TOOLS, "path", name).stdout.strip()


def minor_version():
    """Of the Kubernetes that tests start."""
    return int(command(CONTROLPLANE, "version").stdout.split(".")[1])


def helms():
    """Every helm that the chart is for."""
    return {name: tool(name) for name in HELMS}


class OneValueAKey(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):
    """A key that is there twice is an error, as for Flux and kustomize; YAML's own loader takes the last."""

    def construct_mapping(self, node, deep=False):
        keys = [self.construct_object(key, deep=True) for key, _ in node.value]
        twice = {key for key in keys if keys.count(key) > 1}
        if twice:
            raise AssertionError(f"twice in one map: {twice}{node.start_mark}")
        return super().construct_mapping(node, deep)


def render(helm, *flags, release="first", namespace="one", chart=CHART):
    """The documents, without empty ones."""
    done = command(helm, "template", release, chart, "--namespace", namespace, *KUBE, *flags)
    return [d for d in yaml.load_all(done.stdout, OneValueAKey) if d]


def without_keys(text):
    """Removes PEM text in base64, because each rendering generates another certificate."""
    return re.sub(r"LS0tLS1CRUdJTi[\w+/=]+", "", text)


def grants(documents, *names):
    """(group, resource, resourceName or "", verb) of the roles whose names start with one of names."""
    found = set()
    for d in documents:
        if d["kind"] not in ("Role", "ClusterRole") or not any(d["metadata"]["name"].startswith(n) for n in names):
            continue
        for rule in d["rules"]:
            for group in rule.get("apiGroups", []):
                for resource in rule["resources"]:
                    for name in rule.get("resourceNames", [""]):
                        found |= {(group, resource, name, verb) for verb in rule["verbs"]}
    return found


def leaves(schema, path=()):
    """Every schema below a closed object that is not one itself."""
    for key, below in schema.get("properties", {}).items():
        if "properties" in below:
            yield from leaves(below, (*path, key))
        else:
            yield (*path, key), below
