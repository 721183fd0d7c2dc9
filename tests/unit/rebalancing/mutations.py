#!/usr/bin/env python3
"""Plants bugs in the rebalancer, and shows that the checker of the random stories catches each."""
import re
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "scripts" / "lib"))
import planted_bugs

TEST = "stowage_rebalancing_test"
DRAIN = "lib/rebalancing/node_drain.cc"
RULES = "lib/rebalancing/move_rules.cc"
REBALANCER = "lib/rebalancing/rebalancer.cc"
RESERVATIONS = "lib/scheduling/cycle/move_reservations.cc"
CHECK = "lib/scheduling/algorithm/move_check.cc"

MUTATIONS = [
    ("R1: no dry run", DRAIN, "move.phase == Phase::kPending && !dryRun", "move.phase == Phase::kFailed && !dryRun"),
    ("R1: the replacement does not get its target", RESERVATIONS, "pod.reserved_node = &own->planned.to;", ""),
    ("R2: a replacement preempts", RESERVATIONS, "view.preemption = nullptr;", ""),
    ("R3: the rules are not checked again", DRAIN, "if (!may_pass) return Obstacle{about(*pod, blocker->why)};", "if (!may_pass) continue;"),
    ("R3: evictions do not count for the budget", DRAIN, "context_.history.evictions.push_back(context_.clock.wallNow());", ""),
    ("R4: two pods of a workload move together", DRAIN, "context_.moving.push_back(move.pod);", ""),
    ("R5: reservations do not give way", RESERVATIONS, "if (foundNoRoom(decision)) decision = giveWay(view, profile, pod);", ""),
    ("R5: reservations do not expire", RESERVATIONS, "if (expiry <= context_.clock.now()) releaseNode(source);", "static_cast<void>(expiry);"),
    ("R6: a replacement moves again", RULES, "history_.replacements.contains(pod.meta.uid)", "false"),
    ("R7: preferences are ignored", CHECK, "if (score.empty()) return", "if (score.size() < 99) return"),
    ("R8: a hot node is a target", CHECK, "among(view.avoided_by_all->hot)", "false"),
    ("R9: empty nodes do not count", REBALANCER, "std::size_t empty = empty_nodes_.size();", "std::size_t empty = 0;"),
    ("R10: a dry run evicts", REBALANCER, "settings().mode == RebalancingMode::kEnabled", "settings().mode != RebalancingMode::kDisabled"),
]


def caught() -> str:
    tested = planted_bugs.run(["env", "STOWAGE_STORIES=5000", f"build/dev/tests/unit/rebalancing/{TEST}", "--gtest_break_on_failure",
                               "--gtest_filter=RebalancerStories.KeepTheInvariants"])
    return "".join(re.findall(r"^story \d+: .*", tested.stdout, re.MULTILINE)[:1])


if __name__ == "__main__":
    planted_bugs.plant(MUTATIONS, TEST, caught)
