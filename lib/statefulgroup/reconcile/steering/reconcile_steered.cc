#include "statefulgroup/reconcile/steering/reconcile_steered.h"

#include <fmt/format.h>

#include <algorithm>

#include "statefulgroup/plan/steering.h"
#include "statefulgroup/reconcile/finalizer.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/reconcile/owned_objects.h"
#include "statefulgroup/reconcile/plan_executor.h"
#include "statefulgroup/reconcile/status_writer.h"
#include "statefulgroup/reconcile/steering/hold.h"
#include "statefulgroup/reconcile/steering/hooks_pod.h"
#include "statefulgroup/reconcile/steering/partition.h"
#include "statefulgroup/reconcile/sync_check.h"

namespace stowage::statefulgroup {

using controlloop::ReconcileResult;

namespace {

// An outdated member that refuses `postRestart` is updated first, because the update may repair it.
// If no answer has come, the hooks' pod is at fault, and the update has to wait.
void noteRefusals(const GroupCalls& calls, ShardView& shard) {
  for (Member& member : shard.members) {
    const auto known = calls.members.find(member.replica);
    if (!member.hasPod() || known == calls.members.end() ||
        known->second.pod_uid != member.pod->meta.uid)
      continue;
    const auto& made = known->second.calls;
    const auto last = std::ranges::find(made, HookVerb::kPostRestart, &HookCall::verb);
    if (last != made.end() && last->since && last->refused_since) member.agent.must_answer = false;
  }
}

// Before Kubernetes 1.37, the controller deletes the next outdated pod even if a lower ordinal is
// unready.
bool mustKeepHolding(const GroupContext& context, const ShardView& shard) {
  const auto any = [&](const auto& condition) {
    return std::ranges::any_of(shard.members,
                               [&](const Member& one) { return one.wanted && condition(one); });
  };
  return context.group.spec.termination_order == kubeapi::group::TerminationOrder::kRoleAware &&
         any([](const Member& member) { return member.outdated(); }) &&
         any([](const Member& member) { return !member.available(); });
}

ReconcileResult giveBack(const GroupContext& context, ResultBuilder& result) {
  context.ports.sync_records.forget(context.writes.group());
  bool is_done = removePartition(context, result);
  for (const auto& pod : context.observed.pods) {
    is_done &= isHooksPod(pod->meta) ? deleteHooksPod(context, *pod, result)
                                     : releaseMember(context, *pod, result);
  }
  return finalizeGroup(context, is_done, result).value_or(ReconcileResult());
}

// After a StatefulSet was recreated, its controller stops at the first pod that it cannot adopt or
// that lacks a claim. It would then not recreate a member with a higher ordinal.
std::string whyControllerIsStuck(const GroupContext& context, const kubeapi::MemberPod& pod) {
  if (context.observed.statefulset == nullptr) return {};
  constexpr const char* kRemedy = "delete such pods one at a time, from the lowest ordinal up";
  if (!isPodOfStatefulSet(pod.meta, context.group))
    return fmt::format("the StatefulSet has not adopted {}; if its selector has changed, {}",
                       pod.meta.name.view(), kRemedy);
  for (const Symbol& name : context.observed.statefulset->claim_templates) {
    if (std::ranges::find(pod.claims, name, &kubeapi::MemberVolume::name) == pod.claims.end())
      return fmt::format("{} lacks the StatefulSet's claim {}; {}", pod.meta.name.view(),
                         name.view(), kRemedy);
  }
  return {};
}

// Returns why no available member may be disrupted, or an empty string.
std::string whyUpdatesWait(const GroupContext& context, const ShardView& shard) {
  const kubeapi::ObjectMeta& meta = context.group.meta;
  if (meta.deletion_time)
    return fmt::format(
        "the group is deleted once all members are available, because the StatefulSet would stop "
        "another one; to skip that: kubectl patch statefulgroup {} -n {} --type=merge -p "
        R"('{{"spec":{{"terminationOrder":"Unordered"}}}}')",
        meta.name.view(), meta.ns.view());
  for (const Member& member : shard.members) {
    if (!member.hasPod()) continue;
    if (!member.wanted)
      return fmt::format("the StatefulSet removes {} first", member.pod->meta.name.view());
    if (std::string why = whyControllerIsStuck(context, *member.pod); !why.empty()) return why;
  }
  return {};
}

}  // namespace

// The steps are: finalizer, labels of the members, check of the hold, the hooks' pod, view of the
// members, findings of the sync checks, plan, PodDisruptionBudget, partition, the plan's actions,
// status. A deleted group still repairs members until it can give the StatefulSet back.
ReconcileResult reconcileSteered(const GroupContext& cached, const std::stop_token& stop) {
  Observed observed = cached.observed;
  applyStatefulSet(observed, cached.now);
  const Names names(*observed.group);
  const GroupContext context{observed,     *observed.group, names,     cached.writes,
                             cached.ports, cached.memory,   cached.now};
  const bool is_deleted = context.group.meta.deletion_time.has_value();
  const bool is_paused = modeOf(context.group) == GroupMode::kPaused;
  const Targets targets = steeredTargets(observed);
  if (context.memory.rollout.revision != targets.update) context.memory.rollout = {targets.update};
  if (is_paused) context.ports.sync_records.suspend(context.writes.group());
  ResultBuilder result(stop);
  if (is_deleted && !hasFinalizer(context.group)) return giveBack(context, result);
  if (auto end = syncFinalizer(context)) return *end;
  Steering& steering = observed.steering;
  checkBudgets(context, steering, result);
  // Even a paused group labels new pods and releases surplus ones, so that scaling ends.
  if (syncMemberLabels(context, result)) return result.requeueSoon();

  checkHold(context, steering, result);
  const std::string no_hooks =
      is_deleted || is_paused ? "" : syncHooksPod(context, steering, result);
  ObservedGroup group = observeGroup(observed, names, targets, context.now);
  ShardView& shard = group.shards.front();
  if (is_deleted && !mustKeepHolding(context, shard)) return giveBack(context, result);
  steering.waits_for = no_hooks.empty() ? whyUpdatesWait(context, shard) : no_hooks;
  if (!no_hooks.empty() && !steering.is_fault) steering.fail("HooksNotRunning", no_hooks);
  noteRefusals(context.memory.hooks, shard);
  findBudgetDrift(context, group);
  if (!is_paused && applySyncFindings(context, group)) return result.requeueSoon();

  GroupPlan plan = planGroup(group);
  const RevisionHistory no_history;
  PlanExecutor executor(context, group, no_history, stop, result);
  if (!is_paused) {
    if (!is_deleted) syncBudgets(context, group, result);
    syncPartition(context, group, plan, result);
    executor.run(plan);
  }
  const ExecutionReport& report = executor.report();
  writeStatus(context,
              {group,
               plan,
               {TemplateCheck::State::kValid, {}},
               0,
               report.errors,
               result.error(),
               {},
               report.begun},
              result);
  return result.result(report.errors);
}

}  // namespace stowage::statefulgroup
