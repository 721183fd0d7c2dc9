#!/usr/bin/env python3
"""The scripts of examples/valkey with scripted servers, for orders of events that a real run seldom has."""

import os
import pathlib
import subprocess
import tempfile
import unittest

import yaml

CONFIG_MAP, GROUP = yaml.safe_load_all(
    (pathlib.Path(__file__).resolve().parents[3] / "examples/valkey/valkey.yaml").read_text()
)
# The guard has read that its server follows "old". By now $NAMED leads. The first sleep ends the guard.
AFTER_A_FAILOVER = """
me=self
server() { shift; case $1 in info) printf 'uptime_in_seconds:7\\nmaster_host:old\\n' ;; replicaof) echo "$*" ;; esac; }
sentinel() { [ "$2" != get-primary-addr-by-name ] || echo "$NAMED"; }
timeout() { [ "$4" != "$NAMED" ] || echo master; }
primary() { echo "$NAMED"; }
field() { cat; }
addresses() { :; }
sleep() { exit 0; }
"""
# The failover has ended before the hook looks again, and has left this server with the role $ROLE.
QUICK_FAILOVER = """
now=master
role() { echo $now; }
sentinel() { [ "$2" != failover ] || now=$ROLE; }
server() { shift; echo "$*"; }
addresses() { :; }
"""


def output(script: str, servers: str, **variables: str) -> str:
    with tempfile.TemporaryDirectory() as folder:
        return subprocess.run(
            ["sh", "-c", script.replace(". /recipe/functions.sh", servers), "-", "old"],
            env=os.environ | variables,
            cwd=folder,
            text=True,
            capture_output=True,
            check=True,
            timeout=60,
        ).stdout


def commands_if_sentinels_name(primary: str) -> str:
    return output(CONFIG_MAP["data"]["guard.sh"], AFTER_A_FAILOVER, NAMED=primary)


def switchover_that_leaves(role: str) -> str:
    return output(
        GROUP["spec"]["agent"]["switchover"]["command"][-1], QUICK_FAILOVER, STOWAGE_CANDIDATE_HOST="new", ROLE=role
    )


class Guard(unittest.TestCase):
    def test_a_replica_that_the_failover_has_missed_follows_the_new_primary(self) -> None:
        self.assertEqual(commands_if_sentinels_name("new"), "replicaof new 6379\n")

    def test_a_replica_that_was_just_promoted_does_not_follow_itself(self) -> None:
        self.assertEqual(commands_if_sentinels_name("self"), "")


class Switchover(unittest.TestCase):
    def test_the_old_primary_does_not_stay_paused(self) -> None:
        self.assertEqual(switchover_that_leaves("slave"), "client unpause\n")

    def test_a_primary_that_has_not_stepped_down_keeps_its_pause(self) -> None:
        with self.assertRaises(subprocess.CalledProcessError) as failure:
            switchover_that_leaves("master")
        self.assertEqual(failure.exception.stdout, "Sentinel gave up the failover\n")


if __name__ == "__main__":
    unittest.main(argv=["valkey_scripts_test"])
