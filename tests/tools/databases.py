#!/usr/bin/env python3
"""Installs the programs that the tests of recipes and of steering run into the cache, once, and prints their folders.

usage: databases.py NAME...

  valkey          Valkey with Sentinel, from conda-forge
  postgresql      PostgreSQL from conda-forge, and Patroni from PyPI
  zookeeper       ZooKeeper from Maven Central, with the start scripts of Debian's package zookeeper
  clients         the Python clients of all three, from PyPI
  nats            the NATS server, compiled with Go
  kafka           Kafka's server, from Maven Central
  stream-clients  the Python clients of these two, from PyPI

conda-forge needs micromamba on the PATH. The cache is STOWAGE_CACHE, default ~/.cache/stowage.
"""

import fcntl
import hashlib
import os
import pathlib
import shutil
import subprocess
import sys

import downloads

# Patroni has the version of the image in examples/. Valkey has its minor version, and PostgreSQL its major version.
CONDA = {"valkey": ["valkey-server=9.1.0"], "postgresql": ["postgresql=17", "python=3.15", "pip", "jq"]}
PYPI = {
    "postgresql": ["patroni[kubernetes]==4.1.0", "psycopg2-binary==2.9.13", "dumb-init==1.2.5.post1"],
    "clients": ["valkey==6.2.0", "pg8000==1.31.8", "kazoo==2.11.0", "pure-sasl==0.6.2"],
    "stream-clients": ["nats-py==2.17.0", "confluent-kafka==2.16.2"],
}
# NATS has the version of the chart that examples/charts names, and Kafka its minor version.
NATS = "github.com/nats-io/nats-server/v2@v2.14.2"
KAFKA = ["org.apache.kafka:kafka_2.13:4.0.1", "org.slf4j:slf4j-simple:1.7.36"]
# ZooKeeper has the version of the image in examples/. Debian's version can lose acknowledged writes.
ZOOKEEPER = [
    "org.apache.zookeeper:zookeeper:3.9.7",
    "org.slf4j:slf4j-simple:2.0.13",
    "commons-cli:commons-cli:1.5.0",
    "io.dropwizard.metrics:metrics-core:4.1.12.1",
    "org.xerial.snappy:snappy-java:1.1.10.5",
]
# The tests start many short-lived JVMs, for which the optimising compiler costs more than it saves.
JAVA_FLAGS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData"
NAMES = ("valkey", "postgresql", "zookeeper", "clients", "nats", "kafka", "stream-clients")
ZOOKEEPER_SCRIPTS = pathlib.Path("/usr/share/zookeeper/bin")


def call(*words: object) -> None:
    done = subprocess.run([str(word) for word in words], capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(f"error: {' '.join(done.args)} failed:\n{done.stdout}{done.stderr}")


def install_jars(folder: pathlib.Path, artifacts: list[str]) -> None:
    java = shutil.which("java")
    if not java or not shutil.which("mvn"):
        sys.exit(f"error: {artifacts[0]} needs Java 25 and Maven 3.10. Put java and mvn on the PATH.")
    downloads.say(f"installing {' '.join(artifacts)}")
    names = "<groupId>{}</groupId><artifactId>{}</artifactId><version>{}</version>"
    needed = "".join(f"<dependency>{names.format(*one.split(':'))}</dependency>" for one in artifacts)
    folder.mkdir()
    (folder / "pom.xml").write_text(
        f"<project><modelVersion>4.0.0</modelVersion>{names.format('dev.stowage', 'server', 1)}"
        f"<dependencies>{needed}</dependencies></project>"
    )
    goal = "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy-dependencies"
    call("mvn", "--batch-mode", "--quiet", "--file", folder / "pom.xml", goal, f"-DoutputDirectory={folder}/libs")
    (folder / "java").write_text(f'#!/bin/sh\nexec {os.path.realpath(java)} {JAVA_FLAGS} "$@"\n')
    (folder / "java").chmod(0o755)


def install_zookeeper(folder: pathlib.Path) -> None:
    """Debian's scripts read their settings from /etc, which pods do not see."""
    if not ZOOKEEPER_SCRIPTS.is_dir():
        sys.exit("error: ZooKeeper's scripts are missing. Type: sudo apt-get install zookeeper")
    install_jars(folder, ZOOKEEPER)
    (folder / "bin").mkdir()
    for script in ("zkServer.sh", "zkCli.sh"):
        shutil.copy(ZOOKEEPER_SCRIPTS / script, folder / "bin")
    classes = ":".join(map(str, sorted(folder.glob("libs/*.jar"))))
    (folder / "bin/zkEnv.sh").write_text(
        f"JAVA={folder}/java\nZOO_LOG_DIR=/tmp\nZOOCFGDIR=/conf\nCLASSPATH={classes}\n"
    )


def install_nats(folder: pathlib.Path) -> None:
    if not shutil.which("go"):
        sys.exit("error: NATS is compiled with Go. Put go on the PATH: https://go.dev/dl")
    downloads.say(f"compiling {NATS}")
    call("env", "CGO_ENABLED=0", f"GOBIN={folder}/bin", "go", "install", NATS)


def install_kafka(folder: pathlib.Path) -> None:
    install_jars(folder, KAFKA)


def install(name: str, folder: pathlib.Path) -> None:
    if not downloads.allowed():
        sys.exit(f"error: {name} is not in the cache, and STOWAGE_DOWNLOAD is no. Unset it once.")
    installers = {"zookeeper": install_zookeeper, "nats": install_nats, "kafka": install_kafka}
    if name in installers:
        installers[name](folder)
        return
    downloads.say(f"installing {' '.join(CONDA.get(name, []) + PYPI.get(name, []))}")
    if name in CONDA:
        if not downloads.micromamba():
            sys.exit(f"error: {name} comes from conda-forge. Put micromamba on the PATH: https://mamba.readthedocs.io")
        call(
            downloads.micromamba(),
            "create",
            "--yes",
            "--quiet",
            "--root-prefix",
            folder.parent / "conda",
            "--prefix",
            folder,
            "--override-channels",
            "--channel",
            "conda-forge",
            *CONDA[name],
        )
    else:
        call(sys.executable, "-m", "venv", folder)
    if name in PYPI:
        target = [] if name in CONDA else ["--target", folder / "modules"]
        call(folder / "bin/python", "-m", "pip", "install", "--quiet", *target, *PYPI[name])


def provide(name: str) -> pathlib.Path:
    """Environments contain their own path, so they are installed in place and marked when they are complete."""
    cache = (
        pathlib.Path(os.environ.get("STOWAGE_CACHE") or pathlib.Path.home() / ".cache/stowage").resolve() / "databases"
    )
    cache.mkdir(parents=True, exist_ok=True)
    others = {"zookeeper": (ZOOKEEPER, JAVA_FLAGS), "nats": NATS, "kafka": (KAFKA, JAVA_FLAGS)}
    contents = others.get(name, (CONDA.get(name), PYPI.get(name)))
    folder = cache / f"{name}-{hashlib.sha256(repr(contents).encode()).hexdigest()[:8]}"
    with open(f"{folder}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "complete").exists():
            shutil.rmtree(folder, ignore_errors=True)
            install(name, folder)
            (folder / "complete").touch()
    return folder


if __name__ == "__main__":
    if not sys.argv[1:] or set(sys.argv[1:]) - set(NAMES):
        sys.exit(__doc__)
    for wanted in sys.argv[1:]:
        print(provide(wanted))
