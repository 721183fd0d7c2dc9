#!/usr/bin/env python3
"""Plants bugs in the operator's planner and reconciler, one at a time, and shows that its tests catch each.

Usage: tests/unit/statefulgroup/mutations.py [name ...]

Not part of CI: it builds the operator's library once per bug. How: scripts/lib/planted_bugs.py.
"""

import os
import re
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "scripts" / "lib"))
import planted_bugs

TEST = "stowage_statefulgroup_test"
PLAN = "lib/statefulgroup/plan/"
RECONCILE = "lib/statefulgroup/reconcile/"
ACTIONS = RECONCILE + "actions/"
# name, file, text, what it becomes
MUTATIONS = [
    ("floor: one voter fewer is enough", PLAN + "disruption.cc",
     "const int others = availableWithout(shard, member);",
     "const int others = availableWithout(shard, member) + 1;"),
    ("spreading: a lost member is recreated at the revision of a stuck update", PLAN + "recreate_revision.cc",
     "return waits ? before : member.revisions.target;", "return waits ? member.revisions.target : member.revisions.target;"),
    ("frozen: a withdrawn revision is rolled out", RECONCILE + "revision_control.cc",
     "if (!targets_.current.empty()) targets_.update = targets_.current;\n  frozen_because_ = why;", "static_cast<void>(why);"),
    ("live: the other members are not read before a removal", ACTIONS + "remove_pod.cc",
     "if (ActionResult check = checkMinAvailable(context, action.replica, isPermanentRemoval(action)); !check.done()) return check;", ""),
    ("flights: the planner does not wait for an unavailable member", PLAN + "wait_for_members.cc",
     "if (!waits) return Outcome::kNothing;", "if (true) return Outcome::kNothing;"),
    ("stuck: an outdated pod that never ran is left alone", PLAN + "replace_unready.cc",
     "if (member.replacement_asked || on_delete || !member.outdated()) continue;",
     "if (member.wanted || on_delete) continue;"),
    ("unready: an outdated pod that is not ready is left alone", PLAN + "replace_unready.cc",
     "if (!asked && !outdated && (",
     "if (!asked && (outdated || "),
    ("settled: a pod that was patched counts as done", PLAN + "shard_view.cc",
     "member.in_place_progress = std::move(progress);", "{}"),
    ("settled: a restart before the change that is recorded is forgotten", PLAN + "shard_view.cc",
     "        progress.kind == InPlaceProgress::Kind::kRestarting)", "        false)"),
    ("raised: the budget allows drains while a member is restarted", PLAN + "budgets.cc",
     "restarts = 1;", "restarts = 0;"),
    ("behind: the budget counts a member that has not caught up", PLAN + "budgets.cc",
     "behind += isReady(member) && member.agent.behind ? 1 : 0;", ""),
    ("behind: a member counts as caught up after a crash", PLAN + "agent_view.cc",
     "(run == nullptr || run->view() == runOf(pod));", "(run == nullptr || run != nullptr);"),
    ("behind: the group is Ready all the same", "lib/statefulgroup/status/group_status.cc",
     "return serves && member.settled()", "return (serves || member.available()) && member.settled()"),
    ("roles: each member that says so gets the leader's label", PLAN + "sync_metadata.cc",
     "if (member.agent.deposed) step.role.role = {};", ""),
    ("roles: a leader that has stepped down counts as switched over", RECONCILE + "switchovers.cc",
     "!leads && !isSwitchingOver(member) &&", "!leads &&"),
    ("restart: the other members are not read before a restart in place", ACTIONS + "change_pod.cc",
     "if (ActionResult check = checkMinAvailable(context, action.replica, false); !check.done()) return check;", ""),
    ("leave: an update does not wait for a running one", PLAN + "update_members.cc",
     "return awaitsLeave(draft, member); }))", "return awaitsLeave(draft, member) && false; }))"),
    ("leave: an unready member is replaced during its own", PLAN + "replace_unready.cc",
     "if (awaitsLeave(draft, member)) continue;", ""),
    ("mounts: a rollback may drop a claim", RECONCILE + "revision_control.cc",
     "if (!accepts(checkMounts(context_, history_, *choice.revision))) return std::nullopt;", ""),
    ("lost: a volume that exists is replaced", RECONCILE + "lost_volume.cc",
     "return hosts.empty() ? \"\" :", "return hosts.empty() ? \"x\" :"),
    ("last: the other members are not read before volumes are replaced", ACTIONS + "replace_volumes.cc",
     "if (ActionResult check = checkMinAvailable(context, action.replica, false); !check.done()) return check;", ""),
    ("replaced: a member that has left is recreated with its old volume", ACTIONS + "replace_volumes.cc",
     "ActionResult result = markLost(context, lost, operation);", "static_cast<void>(markLost); ActionResult result;"),
    ("orphans: revisions are adopted without a live read of the group", RECONCILE + "revision_control.cc",
     "if (const Answer there = confirmGroup(context_); !there.ok()) {", "if (const Answer there; !there.ok()) {"),
    ("waiting: an update that waits for its agent keeps a lost volume", PLAN + "replace_volumes.cc",
     "if (!alone && (known || suspected) && postponeOthers(draft, member)) continue;",
     "static_cast<void>(suspected);"),
    ("grace: the group is not requeued when the grace period ends", RECONCILE + "status_writer.cc",
     "if (const auto wait = judgeDegradation(input.view).requeue_after) result.requeueAfter(*wait);", ""),
    ("deadline: a member that fails after its update misses the deadline", PLAN + "rollout.cc",
     "return std::max({*made, member.history.unavailable_since, awakeSince(group, view.now), wanted});",
     "return made;"),
    ("idle: a member that fails outside a rollout misses a deadline", PLAN + "rollout.cc",
     "view.at_rest ||", ""),
    ("before: a member that was unavailable before a rollout halts it", PLAN + "rollout.cc",
     "      wasUnavailableBeforeRollout(member, view))", "      false)"),
    ("counted: a deleted member that has not left the consensus is forgotten", PLAN + "shard_view.cc",
     "if (wanted && hasDeparted(member, spec)) return Membership::kDeparted;",
     "if (!wanted && hasDeparted(member, spec)) return Membership::kDeparted;"),
    ("joining: a member that cannot join delays the recreation of another", PLAN + "create_members.cc",
     "one_by_one && !hasJoinedBefore(member)", "one_by_one && (hasJoinedBefore(member) || one_by_one)"),
    ("resize: what a node cannot give is waited for", PLAN + "disruption.cc",
     "return member.in_place_progress.kind == InPlaceProgress::Kind::kInfeasible ||", "return"),
    ("order: the leader goes first", PLAN + "disruption.cc",
     "if (left != right) return left < right;", "if (left != right) return left > right;"),
    ("recreation: a claim that is being deleted holds up no update", PLAN + "update_members.cc",
     "if (why.empty()) return false;\n  draft.waitFor(std::move(why));", "if (!why.empty() || why.empty()) return false;"),
    ("recreation: the next pod gets no dry run before a removal", ACTIONS + "recreation_check.cc",
     "return tryNextPod(context, action);", "static_cast<void>(tryNextPod); return {};"),
    ("deadline: the time to stop is the new revision's", PLAN + "unavailable.cc",
     "return same ? std::min(*before, now_) : now_;", "static_cast<void>(same); return since(member, known);"),
    ("claims: dropped although their member is wanted again", ACTIONS + "drop_claim.cc",
     "if (member_wanted && !action.left) return false;", "static_cast<void>(member_wanted);"),
    ("claims: adopted by their names alone", ACTIONS + "member_claims.cc",
     'if (!holder->empty()) return nameConflict(context, "claim", name, *holder);', ""),
    ("record: a policy on the old pod ends its update", ACTIONS + "remove_pod.cc",
     "if (!written.ok() && !isRefused(written)) return resultOf(written);",
     "if (!written.ok()) return resultOf(written);"),
    ("quarantine: a removed member's claim is taken by its successor", PLAN + "desired.cc",
     "RetainedClaim::kQuarantine", "RetainedClaim::kReuse"),
    ("paused: the operator acts all the same", PLAN + "group_plan.cc",
     "if (group.spec.management_policy == ManagementPolicy::kPaused) return GroupMode::kPaused;", ""),
    ("foreign: the owner of a pod is ignored", PLAN + "shard_view.cc",
     "if (kubeapi::controllerOf(pod->meta) != nullptr && !isOwnedBy(pod->meta, *observed_.group) &&", "if (false &&"),
    ("stale: a reconcile does not wait for the writes of the last one", RECONCILE + "reconciler.cc",
     "if (auto wait = waitForCaches(request, *observed)) return *wait;", ""),
    ("shards: all of them are updated at once", PLAN + "group_plan.cc",
     "in_flight >= maxUnavailableShards(view.observed.group->spec)", "in_flight >= maxUnavailableShards(view.observed.group->spec) + 100"),
    ("partition: it is ignored", PLAN + "desired.cc",
     "return isHeld(spec, replica) ? targets.current : targets.update;",
     "return isHeld(spec, replica) ? targets.update : targets.update;"),
    ("together: members that fail together are all recreated at the new revision", PLAN + "recreate_revision.cc",
     "return isPlannedAt(draft, than, revision) || draft.any(",
     "return (isPlannedAt(draft, than, revision) && false) || draft.any("),
    ("between: the budget counts a member that has not joined as a voter", PLAN + "shard_view.cc",
     "known && member.voter && member.membership != Membership::kChanging", "known && member.voter"),
    ("handover: a switchover counts before another member reports the role", RECONCILE + "switchovers.cc",
     "answer = askToSwitchOver(member, callOf(member, id), \"before it stops\");",
     "if (askToSwitchOver(member, callOf(member, id), {}).kind == HookAnswer::Kind::kDone) return {};"),
    ("leave: the pod is removed without the leave hook", PLAN + "next_call.cc",
     "return next; } return nextOfLeave(input, spec);", "return next; } return {};"),
    ("leave: the health gate is asked again after it", PLAN + "next_call.cc",
     "|| hasSentLeave(goal))", ")"),
    ("leave: a peer is asked while it runs in an unready member", PLAN + "next_call.cc",
     "member.available() || mayRunOwnLeave(input);", "member.available() || (mayRunOwnLeave(input) && false);"),
    ("service: a pod is created while the leader's Service selects its ordinal", RECONCILE + "pinned_services.cc",
     "service.second == replica &&", "false &&"),
    ("hooks: join does not wait for removeShard", PLAN + "hook_order.cc",
     "return recorded.verb != HookVerb::kLeave && call.verb != HookVerb::kLeave;",
     "return recorded.verb != HookVerb::kLeave && call.verb == HookVerb::kRemoveShard;"),
    ("hooks: removeShard does not wait for join", PLAN + "hook_order.cc",
     "return recorded.verb != HookVerb::kLeave && call.verb != HookVerb::kLeave;",
     "return recorded.verb == HookVerb::kRemoveShard && call.verb != HookVerb::kLeave;"),
    ("hooks: a leave in a peer does not wait for join", PLAN + "hook_order.cc",
     "return (takes_over || recorded.verb != call.verb) && recorded.subject == call.subject;", "return takes_over && false;"),
    ("hooks: a hook on an unreachable node counts as ended", PLAN + "hook_order.cc",
     "return !member.node.since || now - *member.node.since <= hookTimeoutOf(*member.pod, verb);",
     "return now == WallTime() && verb == HookVerb::kJoin;"),
    ("hooks: a call that has failed is awaited for ever", PLAN + "hook_order.cc",
     "recorded.phase == Phase::kFailed || !mayBeRunning", "!mayBeRunning"),
    ("hooks: a call without an answer counts as failed", PLAN + "hook_call.cc",
     ": Phase::kUnknown;", ": Phase::kFailed;"),
    ("hooks: a new operator ignores the records on pods", PLAN + "hook_call.cc",
     "setRecorded(annotated);", "static_cast<void>(annotated);"),
    ("hooks: removeShard gets a new id in each reconcile", PLAN + "next_call.cc",
     "const bool continues = recorded != nullptr &&", "const bool continues = recorded == nullptr && false &&"),
    ("hooks: a join after a reverted removal has the id of the first one", PLAN + "next_call.cc",
     'call.id += "/" + removal->str();', "static_cast<void>(removal);"),
    ("hooks: the leader is removed before its switchover has ended", PLAN + "next_call.cc",
     "if (hook && hook->of_agent && !spec.steers() && !hasAgentSidecar(*member.pod)) return {};",
     "if (hook && isSwitchingOver(member)) return {};"),
    ("refused: removeShard starts although its record is refused", RECONCILE + "member_hooks.cc",
     "!(call && call->verb == HookVerb::kRemoveShard)", "true"),
    ("record: it is not written before the eviction", ACTIONS + "remove_pod.cc",
     "const Answer written = recordOperation(context, *action.pod, *action.operation, preconditions);",
     "static_cast<void>(preconditions); const Answer written = {};"),
    ("adoption: pods are stopped without a live read of their group", RECONCILE + "reconcile_group.cc",
     "modeOf(*live) == plan.mode) return true;", "true) return true;"),
    ("term: the only member that knows the newest term is replaced", PLAN + "replace_unready.cc",
     "if (knowsNewestTermAlone(draft.shard, member)) {", "if (false) {"),
    ("times: lastTransitionTime changes although the condition does not", "lib/statefulgroup/status/group_conditions.cc",
     "same && before->last_transition_time ? *before->last_transition_time : view_.now;",
     "same ? view_.now : view_.now;"),
    ("nodes: a pod on a deleted node counts as ready", ACTIONS + "shard_check.cc",
     "live.nodes[name] = {ObservedNode::State::kGone, {}, {}};", "static_cast<void>(live);"),
    ("halted: new members follow a stuck update", PLAN + "recreate_revision.cc",
     "return as_others ? context.current : member.revisions.target;", "return as_others ? member.revisions.target : member.revisions.target;"),
    ("taken: a member that is being updated is recreated at its old revision", PLAN + "unavailable.cc",
     "if (isUpdate(member.operation)) return member.operation->revision;", ""),
    ("dead: a member that failed before a rollout keeps the rollout from completing", "lib/statefulgroup/status/group_status.cc",
     "return updated || isGivenUp(member, view);", "return updated && (updated || isGivenUp(member, view));"),
    ("served: the status is not asked at which revision an absent member served", PLAN + "unavailable.cc",
     "return taken.empty() ? member.revisions.served : taken;", "return taken;"),
    ("way down: the budget knows the first and the last number of voters only", "lib/statefulgroup/quorum.cc",
     "for (int voters = std::min(wanted, there); voters <= most; ++voters)",
     "for (int voters = std::min(wanted, there); voters <= most; voters += std::max(most - std::min(wanted, there), 1))"),
    ("kept: retained claims of former members are deleted with the group", RECONCILE + "claim_ownership.cc",
     "if (isAmongOwners(claim->meta, group) == goes ||", "if (!goes || isAmongOwners(claim->meta, group) == goes ||"),
    ("room: a member is removed to free capacity although the new one was created", RECONCILE + "shard_progress.cc",
     "if (created_ && removal != nullptr && removal->voluntary) return false;",
     "if (created_ && removal != nullptr && removal->voluntary) return true;"),
    ("unread: a pod that cannot be read counts as not terminating", ACTIONS + "shard_check.cc",
     "if (readFailed(live)) return resultOf(live);", ""),
    ("unread: quotas that cannot be read allow the next pod", ACTIONS + "recreation_check.cc",
     "if (readFailed(quotas) && quotas.code != base::Code::kForbidden)", "if (false)"),
    ("unread: a claim that cannot be read needs no adoption", RECONCILE + "claim_ownership.cc",
     "if (readFailed(live)) {", "if (false) {"),
    ("ended: an ended member that is scaled in is deleted without the leave hook", PLAN + "replace_failed.cc",
     "return !member.wanted && draft.shard.wanted && quorum && draft.spec.membership.mode != HookMode::kNone;",
     "static_cast<void>(member), static_cast<void>(quorum); return false;"),
]


def failed_of(choice, seconds):
    """The first test of this choice that fails; what CTest would kill for its time has failed as well."""
    program = f"build/dev/tests/unit/statefulgroup/{TEST}"
    try:
        tested = planted_bugs.run([program, "--gtest_fail_fast", "--gtest_filter=" + choice], timeout=seconds)
    except subprocess.TimeoutExpired:
        return "the tests do not come to an end"
    failed = re.findall(r"\[  FAILED  \] ([A-Z]\S+\.\w+)", tested.stdout)
    return ", ".join(dict.fromkeys(failed)) or "the tests crash" if tested.returncode != 0 else None


def caught():
    """What has one sequence takes seconds; random and explored ones are asked only about what those let through."""
    os.environ["RC_PARAMS"] = "seed=20260101 noshrink=1"
    if sys.argv[1:] == ["hooks"]:  # The search must find these by itself.
        os.environ["STOWAGE_HOOK_FAULTS"] = "2"
        return failed_of("HookModel.*", 7200)
    return failed_of("-*Model*:*Lives*", 300) or failed_of("*Model*:*Lives*", 900)


if __name__ == "__main__":
    planted_bugs.plant(MUTATIONS, TEST, caught)
