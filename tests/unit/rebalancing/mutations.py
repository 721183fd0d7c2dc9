#!/usr/bin/env python3
"""Plants bugs in the rebalancer, and shows that its unit tests, with many random stories, catch each."""

import os
import re
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "scripts" / "lib"))
import planted_bugs

TEST = "stowage_rebalancing_test"
DRAIN = "lib/rebalancing/node_drain.cc"
EVICTOR = "lib/rebalancing/pod_evictor.cc"
OBSTACLES = "lib/rebalancing/drain_obstacles.cc"
JOB_RULES = "lib/rebalancing/job_rules.cc"
OPEN_MOVES = "lib/rebalancing/in_flight_moves.cc"
RULES = "lib/rebalancing/move_rules.cc"
STORE = "lib/rebalancing/history_store.cc"
WORKLOADS = "lib/rebalancing/workloads.cc"
WORKLOAD_RULES = "lib/rebalancing/workload_rules.cc"
REBALANCER = "lib/rebalancing/rebalancer.cc"
RELEASES = "lib/drains/drain_controller.cc"
RELEASE_RULES = "lib/planning/rules/release_rules.cc"
RESERVATIONS = "lib/scheduling/cycle/move_reservations.cc"
CHECK = "lib/scheduling/algorithm/move_check.cc"

# One unanswered dry run for the next node freezes the drain that runs, and no new plan is made while one runs.
STALL = """if (hasStep(Phase::kRunning) && std::ranges::any_of(plan_.steps, [](const Plan::Step& step) {
      return step.message.find("dry run of its eviction failed: the API server") != std::string::npos ||
             step.message.find("dry run of its eviction failed: a fault") != std::string::npos; })) return {};
    const MoveRules rules(*snapshot, config_, context_.history);"""

MUTATIONS = [
    (
        "no-brake: a failed move does not count for the bound",
        OPEN_MOVES,
        "move.has_drain = false; noteFailure(rules, move, why);",
        "noteFailure(rules, move, why); close(Symbol(uid));",
    ),
    (
        "no-memory: a new leader does not read the history",
        STORE,
        "history_.merge(std::move(*read), clock_.wallNow());",
        "",
    ),
    (
        "no-caution: pods move together after a failed move",
        OPEN_MOVES,
        "history_.failed || !missingPermissions().empty()",
        "!missingPermissions().empty()",
    ),
    (
        "no-pause: pods move while a zone is lost",
        OPEN_MOVES,
        "kToleratedUnreadyNodes = 3",
        "kToleratedUnreadyNodes = 300",
    ),
    (
        "replicas: only the pods that exist count",
        WORKLOAD_RULES,
        "if (auto unknown = whyUnknown(workload)) return unknown;",
        "if (auto unknown = whyUnknown(workload)) return unknown;\n  if (desiredReplicas(workload) > podsOf(workload.key).size()) return {};",
    ),
    (
        "min-ready: minReadySeconds is ignored",
        WORKLOADS,
        "std::chrono::seconds(seconds)",
        "std::chrono::seconds(0 * seconds)",
    ),
    (
        "stale-watch: the API server confirms nothing",
        OPEN_MOVES,
        "if (*live == version) return {};",
        "if (*live == version || !live->empty()) return {};",
    ),
    (
        "revision: a move rolls out a revision that is held",
        WORKLOAD_RULES,
        "return says_itself ?",
        "return says_itself || (verdict->second && verdict->second->cause == Cause::kRollout) ?",
    ),
    (
        "template: the plan counts only the pod",
        WORKLOADS,
        "return raised ? larger : pod;",
        "return raised && larger == nullptr ? larger : pod;",
    ),
    ("job: a move uses the last retry", JOB_RULES, "failures + 1 < limit", "failures < limit"),
    (
        "stall: a drain sticks after one unanswered dry run",
        REBALANCER,
        "const MoveRules rules(*snapshot, config_, context_.history);",
        STALL,
    ),
    ("R1: no dry run", DRAIN, "move.phase == Phase::kPending ? evictor_", "move.phase == Phase::kFailed ? evictor_"),
    ("R1: the replacement does not get its target", RESERVATIONS, "pod.reserved_node = &own->planned.to;", ""),
    ("R2: a replacement preempts", RESERVATIONS, "view.preemption = nullptr; view.has_", "view.has_"),
    ("R3: the rules are not checked again", OBSTACLES, "return Obstacle{podMessage(*pod, blocker->why)};", "continue;"),
    ("R3: evictions do not count for the budget", OPEN_MOVES, "++history_.evictionsAt(now);", ""),
    ("R4: two pods of a workload move together", EVICTOR, "context_.moving.push_back(move.pod);", ""),
    (
        "R5: reservations do not give way",
        RESERVATIONS,
        "if (foundNoRoom(decision) && !expiries_.empty()) decision = giveWay(view, profile, pod);",
        "",
    ),
    (
        "R5: reservations do not expire",
        RESERVATIONS,
        "if (expiry <= context_.clock.now()) releaseNode(source);",
        "static_cast<void>(expiry);",
    ),
    ("R6: a replacement moves again", RULES, "history_.replacements.contains(pod.meta.uid)", "false"),
    (
        "R7: preferences are ignored",
        CHECK,
        "if (change.less_met.empty()) return",
        "if (change.less_met.size() < 99) return",
    ),
    ("R8: a hot node is a target", CHECK, "among(view.avoided_by_all->hot)", "false"),
    ("R9: empty nodes do not count", REBALANCER, "std::size_t empty = empty_nodes_.size();", "std::size_t empty = 0;"),
    (
        "R10: a dry run evicts",
        REBALANCER,
        "settings().mode == RebalancingMode::kEnabled",
        "settings().mode != RebalancingMode::kDisabled",
    ),
    (
        "orphan: a new leader leaves a released pod",
        RELEASES,
        "any_of(context_.moving, is_same))",
        "any_of(context_.moving, is_same) || !whyReleaseEnds(rules, released))",
    ),
    (
        "undo: the ReplicaSet chooses the pod that it deletes",
        "lib/snapshot/released_pods.cc",
        "delete_first ?",
        "delete_first && pod.meta.name.empty() ?",
    ),
    (
        "strict: a budget of maxUnavailable 0 does not hold",
        RELEASE_RULES,
        "budget.forbids_disruptions && !isMarkedForStowage(*other)",
        "!isMarkedForStowage(*other) && budget.expected_pods < 0",
    ),
]


def caught() -> str:
    stories = os.environ.get("STOWAGE_STORIES", "5000")
    tested = planted_bugs.run(
        [
            "env",
            f"STOWAGE_STORIES={stories}",
            f"build/dev/tests/unit/rebalancing/{TEST}",
            "--gtest_break_on_failure",
        ]
    )
    if tested.returncode == 0:
        return ""
    last_test = re.findall(r"^\[ RUN +\] (.*)", tested.stdout, re.MULTILINE)[-1:]
    return ": ".join(last_test + re.findall(r"^story \d+: .*", tested.stdout, re.MULTILINE)[:1])


if __name__ == "__main__":
    planted_bugs.plant(MUTATIONS, TEST, caught)
