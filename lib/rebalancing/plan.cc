#include "rebalancing/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

#include "conventions/node_keys.h"
#include "planning/questions/consolidation.h"
#include "rebalancing/move_rules.h"
#include "rebalancing/plan_usage.h"
#include "snapshot/autoscaler_status.h"
#include "snapshot/released_pods.h"
#include "snapshot/spot_nodes.h"

namespace stowage::rebalancing {
namespace {

snapshot::Snapshot withProfiles(const MoveRules& rules) {
  snapshot::Snapshot snapshot = rules.snapshot();
  snapshot::labelSpotNodes(snapshot.objects, rules.config().rebalancing.spot_nodes);
  // The first profile judges the pods of default-scheduler.
  snapshot.profiles = rules.config().profiles;
  std::ranges::stable_partition(snapshot.profiles, [&](const config::Profile& profile) {
    return profile.scheduler_name == rules.config().rebalancing.routed_to;
  });
  return snapshot;
}

planning::SavingOptions savingOptionsOf(const MoveRules& rules, const std::stop_token& stop) {
  return {
      .relax = rules.config().rebalancing.relax,
      .rebalancer = &rules.options(),
      .is_no_target =
          [&rules](const kubeapi::Node& node) {
            return conventions::mayBeRemovedSoon(node) || rules.willBeRetriedSoon(node);
          },
      .replacement_of = [&rules](const auto& pod) { return rules.workloads().replacementOf(pod); },
      .stop = stop};
}

}  // namespace

bool staysForPoolMinimum(const Plan& plan, const base::Symbol& node) {
  const auto kept = std::ranges::find(plan.kept, node.view(), &Plan::Kept::node);
  return kept != plan.kept.end() &&
         kept->cause == planning::causeText(planning::Cause::kPoolMinimum).name;
}

std::vector<Plan::Missing> missingPods(const History& history) {
  std::vector<Plan::Missing> missing;
  for (const InFlightMove& move : history.open) {
    if (!move.hasFailed()) continue;
    missing.push_back({move.workload.ns.str() + "/" + move.pod.str(), move.workload.key, move.since,
                       move.failure});
  }
  return missing;
}

Plan makePlan(const MoveRules& rules, const snapshot::Progress& progress,
              const std::stop_token& stop, std::shared_ptr<const snapshot::UsageSample> usage,
              std::shared_ptr<const snapshot::AutoscalerStatus> autoscaler_status,
              std::span<const kubeapi::PodPtr> succeeded_pods) {
  snapshot::Snapshot snapshot = withProfiles(rules);
  for (const kubeapi::PodPtr& pod : succeeded_pods) {
    if (snapshot.objects.find<kubeapi::Pod>(pod->meta.ns, pod->meta.name) == nullptr)
      snapshot.objects.put(pod);
  }
  if (usage != nullptr) snapshot.usage = std::move(usage);
  if (autoscaler_status != nullptr) snapshot.autoscaler_status = std::move(autoscaler_status);
  const planning::RemovalPlan removals =
      planning::planRemovals(snapshot, nullptr, savingOptionsOf(rules, stop), progress);
  Plan plan;
  plan.mode = config::modeName(rules.config().rebalancing.mode);
  plan.planned = rules.snapshot().taken;
  plan.worker_cost = removals.saving.workers.cost;
  plan.freed_cost = removals.saving.freed.cost;
  plan.notes = removals.saving.notes;
  plan.usage = snapshot.usage;
  plan.autoscaler_status = snapshot.autoscaler_status;
  if (const auto& status = plan.autoscaler_status; status != nullptr && !status->error.empty()) {
    plan.notes.push_back(fmt::format("{}, because the ConfigMap {} cannot be read: {}",
                                     status->groups.empty()
                                         ? "the plan knows no minimum sizes of Cluster Autoscaler"
                                         : "the minimum sizes are those of an earlier plan",
                                     snapshot::kAutoscalerStatusName, status->error));
  }
  plan.headroom = removals.headroom;
  std::unordered_map<Symbol, double> costs;
  for (const auto& node : removals.saving.nodes) costs[node.name] = node.capacity.cost;
  for (const auto& removal : removals.steps) {
    Plan::Step& step = plan.steps.emplace_back(Plan::Step{removal.node, costs[removal.node]});
    for (const auto& move : removal.moves)
      step.moves.push_back({move.pod, move.to, Phase::kPending, rules.podsToMove(move.to) == 0,
                            rules.startsFirst(*move.pod)});
    if (!step.moves.empty()) continue;
    step.phase = Phase::kSucceeded;
    step.message = "it is empty already";
  }
  for (const planning::Blocker& kept : removals.kept) {
    plan.kept.push_back({kept.node.str(), planning::causeText(kept.cause).name,
                         kept.pod == nullptr ? "" : kubeapi::objectKey(kept.pod->meta), kept.why});
  }
  return plan;
}

std::string whyHeadroomIsLost(const MoveRules& rules, const Plan& plan, const Plan::Step& next) {
  if (rules.config().rebalancing.relax.headroom) return {};
  std::vector<planning::RemovalPlan::Step> steps;
  std::vector<planning::RemovalPlan::Step> later;
  for (const Plan::Step& step : plan.steps) {
    const bool is_empty = step.phase == Phase::kSucceeded && rules.podsToMove(step.node) == 0;
    const bool has_begun = &step == &next || step.phase == Phase::kRunning || is_empty;
    if (!has_begun && step.phase != Phase::kPending) continue;
    planning::RemovalPlan::Step& counted = (has_begun ? steps : later).emplace_back();
    counted.node = step.node;
    for (const Plan::Move& move : step.moves) {
      if (!hasEnded(move.phase)) counted.moves.push_back({move.pod, step.node, move.to, {}});
    }
  }
  // A pod that was released from its ReplicaSet will soon be evicted, so only its replacement
  // counts.
  snapshot::Snapshot snapshot = withProfiles(rules);
  snapshot.objects.removeWhere<kubeapi::Pod>(
      [](const kubeapi::Pod& pod) { return snapshot::releaseOf(pod).has_value(); });
  snapshot.usage = usageAfterMoves(rules, plan);
  return planning::whyHeadroomIsLost(snapshot, savingOptionsOf(rules, {}), plan.headroom, steps,
                                     later);
}

}  // namespace stowage::rebalancing
