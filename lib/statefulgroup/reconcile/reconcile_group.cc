#include "statefulgroup/reconcile/reconcile_group.h"

#include <algorithm>
#include <optional>
#include <string>

#include "statefulgroup/plan/roles.h"
#include "statefulgroup/plan/running_leave.h"
#include "statefulgroup/reconcile/agent_annotations.h"
#include "statefulgroup/reconcile/claim_ownership.h"
#include "statefulgroup/reconcile/finalizer.h"
#include "statefulgroup/reconcile/in_place_updates.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/reconcile/owned_objects.h"
#include "statefulgroup/reconcile/plan_executor.h"
#include "statefulgroup/reconcile/result_builder.h"
#include "statefulgroup/reconcile/revision_control.h"
#include "statefulgroup/reconcile/statefulset_conflict.h"
#include "statefulgroup/reconcile/status_writer.h"
#include "statefulgroup/reconcile/steering/hold.h"
#include "statefulgroup/reconcile/steering/reconcile_steered.h"
#include "statefulgroup/reconcile/sync_check.h"

namespace stowage::statefulgroup {

using controlloop::ReconcileResult;

namespace {

ObservedGroup viewGroup(const GroupContext& context, const RevisionControl& revisions,
                        ResultBuilder& result) {
  const bool frozen = !revisions.frozenBecause().empty();
  if (const Symbol& update = revisions.targets().update;
      !(context.memory.rollout.revision == update))
    context.memory.rollout = {update};
  InPlaceUpdates updates(context, revisions.history());
  ObservedGroup group = observeGroup(
      context.observed, context.names, revisions.targets(), context.now,
      [&](const Member& member) { return frozen ? InPlace::kNo : updates.updateMethodOf(member); });
  if (frozen) revisions.freezeMembers(group);
  group.frozen_because = frozen ? revisions.frozenBecause() : updates.failure();
  if (!updates.failure().empty()) result.fail(updates.failure());
  findRunningLeaves(group.shards, context.observed, context.memory.hooks, context.now);
  findBudgetDrift(context, group);
  return group;
}

// The operator stops all pods of a group only if the API server itself confirms now that the spec
// asks for it: a cache may show an earlier state, or an earlier group of the same name.
bool confirmStop(const GroupContext& context, const GroupPlan& plan, ResultBuilder& result) {
  if (plan.mode == GroupMode::kRunning) return true;
  const bool acts = std::any_of(plan.shards.begin(), plan.shards.end(),
                                [](const ShardPlan& shard) { return !shard.actions.empty(); });
  if (!acts) return true;
  const Answer answer = context.writes.get(Resource::kGroups, context.group.meta.name.str());
  if (!answer.ok()) {
    result.fail(answer, "reading the group");
    return false;
  }
  const auto live = decode<kubeapi::StatefulGroup>(answer);
  if (live != nullptr && live->meta.uid == context.group.meta.uid && modeOf(*live) == plan.mode)
    return true;
  result.requeueAfter(kRequeueSoon);
  return false;
}

// The operator cannot read the spec: members and their PodDisruptionBudgets stay as they are.
ReconcileResult reconcileUnreadable(const GroupContext& context, ResultBuilder& result) {
  // A group loses `podOwner` if the CRD is rolled back. Nobody would update the pods that it holds.
  for (const auto& pod : context.observed.pods) {
    if (!context.group.spec.steers() && hasHoldLabel(*pod)) releaseMember(context, *pod, result);
  }
  ClaimOwnership(context, result).sync();
  writeStatusOfUnreadable(context, result);
  return result.result();
}

// During a switchover, writing the status would delay the new leader's label, so it is postponed.
bool statusCanWait(const ObservedGroup& group, const ExecutionReport& report,
                   const kubeapi::group::Spec& spec) {
  constexpr base::Duration kMaxDuration = std::chrono::seconds(3);
  const auto has_stepped_down = [&](const Member& member) {
    return isSwitchingOver(member) && member.agent.switchover->start > group.now - kMaxDuration;
  };
  return std::ranges::none_of(report.begun, [](const auto& each) { return each.has_value(); }) &&
         std::ranges::any_of(group.shards, [&](const ShardView& shard) {
           return leaderOf(shard, spec) == nullptr &&
                  std::ranges::any_of(shard.members, has_stepped_down);
         });
}

}  // namespace

// Reconciler::reconcile() (reconciler.cc) has read the caches, and requeues until they show the
// last writes. For a running group the steps are: finalizer, ControllerRevision, view of the
// shards, findings of the sync checks, plan, Services, PodDisruptionBudgets, owners of claims, the
// plan's actions, deletion of old revisions, status. The steps before the plan can end it early.
ReconcileResult reconcileGroup(const GroupContext& context, const std::stop_token& stop) {
  const kubeapi::StatefulGroup& cached = context.group;
  if (cached.spec.steers() && (cached.unreadable.empty() || cached.meta.deletion_time))
    return reconcileSteered(context, stop);
  const GroupMode mode = modeOf(context.group);
  ResultBuilder result(stop);
  if (mode != GroupMode::kRunning || !context.group.unreadable.empty())
    context.ports.sync_records.suspend(context.writes.group());
  if (mode == GroupMode::kStopping) {
    if (auto end = releaseToStatefulSet(context, result)) return *end;
    const bool claims_synced = ClaimOwnership(context, result).sync();
    // After an orphaning deletion, no operator would restore the selector of a pinned Service.
    const auto shards = viewShards(context.observed, context.names, {}, context.now);
    const bool unpinned = pinServices(context, shards, result).empty();
    if (auto end = finalizeGroup(context, claims_synced && unpinned, result)) return *end;
  } else if (!context.group.unreadable.empty()) {
    return reconcileUnreadable(context, result);
  } else if (mode != GroupMode::kPaused) {
    if (auto end = syncFinalizer(context)) return *end;
  }
  RevisionControl revisions(context, result);
  if (auto end = revisions.sync()) return *end;

  ObservedGroup group = viewGroup(context, revisions, result);
  // The next reconcile raises the budget, which must not wait for this one's calls to agents.
  if (mode == GroupMode::kRunning && applySyncFindings(context, group)) return result.requeueSoon();
  GroupPlan plan = planGroup(group);
  const PinnedServices pinned = pinServices(context, group.shards, result);
  for (ShardPlan& shard : plan.shards)
    std::erase_if(shard.actions, [&](const Action& one) { return waitsForServices(one, pinned); });

  if (mode != GroupMode::kPaused)
    syncAgentAnnotations(context, group, revisions.history(), mode != GroupMode::kRunning, result);
  std::string headless_conflict;
  if (mode == GroupMode::kRunning || mode == GroupMode::kHibernated) {
    headless_conflict = syncServices(context, group, pinned, result);
    syncBudgets(context, group, result);
    ClaimOwnership(context, result).sync();
  } else if (mode == GroupMode::kPaused && !hasFinalizer(context.group)) {
    // Without the finalizer, the garbage collector deletes owned claims together with the group.
    // So the operator updates the claims' owner references even while the group is paused.
    ClaimOwnership(context, result).sync();
  }
  PlanExecutor executor(context, group, revisions.history(), stop, result);
  if (mode != GroupMode::kPaused && confirmStop(context, plan, result)) executor.run(plan);
  if (mode == GroupMode::kRunning && revisions.frozenBecause().empty()) revisions.deleteOld(group);

  const ExecutionReport& report = executor.report();
  if (mode == GroupMode::kRunning && statusCanWait(group, report, context.group.spec)) {
    result.requeueAfter(std::chrono::seconds(1));
    return result.result(report.errors);
  }
  writeStatus(context,
              {group, plan, revisions.templateCheck(), revisions.collisions(), report.errors,
               result.error(), report.claim_refusal, report.begun, report.recreation_refused,
               headless_conflict, report.shard_removal, findStatefulSetConflict(context, result)},
              result);
  return result.result(report.errors);
}

}  // namespace stowage::statefulgroup
