#!/usr/bin/env python3
"""guard.sh of examples/valkey with scripted servers, for orders of events that a real run seldom has."""
import os
import pathlib
import subprocess
import tempfile
import unittest

import yaml

RECIPE = pathlib.Path(__file__).resolve().parents[3] / "examples/valkey/valkey.yaml"
# The guard has read that its server follows "old". By now $NAMED leads. The first sleep ends the guard.
SERVERS = """
me=self
server() { shift; case $1 in info) printf 'uptime_in_seconds:7\\nmaster_host:old\\n' ;; replicaof) echo "$*" ;; esac; }
sentinel() { [ "$2" != get-primary-addr-by-name ] || echo "$NAMED"; }
timeout() { [ "$4" != "$NAMED" ] || echo master; }
primary() { echo "$NAMED"; }
field() { cat; }
addresses() { :; }
sleep() { exit 0; }
"""


def commands_if_sentinels_name(primary: str) -> str:
    guard = next(yaml.safe_load_all(RECIPE.read_text()))["data"]["guard.sh"].replace(". /recipe/functions.sh", SERVERS)
    with tempfile.TemporaryDirectory() as folder:
        return subprocess.run(["sh", "-c", guard, "-", "old"], env=os.environ | {"NAMED": primary}, cwd=folder, text=True,
                              capture_output=True, check=True, timeout=60).stdout


class Guard(unittest.TestCase):
    def test_a_replica_that_the_failover_has_missed_follows_the_new_primary(self) -> None:
        self.assertEqual(commands_if_sentinels_name("new"), "replicaof new 6379\n")

    def test_a_replica_that_was_just_promoted_does_not_follow_itself(self) -> None:
        self.assertEqual(commands_if_sentinels_name("self"), "")


if __name__ == "__main__":
    unittest.main(argv=["guard_test"])
