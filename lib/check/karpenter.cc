// Karpenter upgrades nodes by drift. It does not taint a node on which a budget blocks a pod,
// unless the NodeClaim has a terminationGracePeriod. Without the taint, startFirst sees no drain.
// Source: Karpenter, pkg/controllers/disruption/types.go.
#include <algorithm>
#include <set>

#include "check/rules.h"
#include "conventions/node_labels.h"
#include "conventions/pod_marks.h"
#include "input/missing_input.h"
#include "planning/rules/release_rules.h"
#include "shell/command.h"
#include "simulation/eviction_api.h"
#include "snapshot/pod_moves.h"

namespace stowage::check {

void checkKarpenterDrift(const CheckInput& input, const snapshot::Snapshot& snapshot,
                         std::vector<CheckFinding>& out) {
  if (input.pools_without_grace.empty() && input.drifted_without_grace.empty()) return;
  const simulation::EvictionApi evictions(snapshot.objects);
  const planning::ReleaseRules rules(snapshot, evictions);
  const auto blocks = [&](const auto& budget) {
    return budget->forbids_disruptions || rules.blocksPermanently(*budget);
  };
  std::set<std::string> blocked;
  std::set<std::string> blocked_pools;
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (snapshot::mobilityOf(*pod) == snapshot::Mobility::kStays ||
        evictions.dryRun(*pod).refusal.empty())
      continue;
    const auto budgets = evictions.budgetsOf(*pod);
    if (budgets.size() < 2 && std::ranges::none_of(budgets, blocks)) continue;
    blocked.insert(pod->spec.node_name.str());
    const auto node = snapshot.objects.find<kubeapi::Node>({}, pod->spec.node_name);
    if (node != nullptr && conventions::isOfKarpenter(*node))
      blocked_pools.emplace(conventions::poolOf(*node));
  }
  // Setting the period replaces all nodes of a pool, which is worth it only if a budget always
  // blocks a pod there.
  std::vector<std::string> pools = input.pools_without_grace;
  std::erase_if(pools, [&](const std::string& pool) { return !blocked_pools.contains(pool); });

  if (!pools.empty()) {
    CheckFinding finding{
        Severity::kNote, "karpenter",
        "these NodePools have no terminationGracePeriod, so Karpenter never upgrades a node on "
        "which a PodDisruptionBudget blocks a pod: " +
            input::firstFewNames(pools),
        "set the period. That replaces the pool's nodes. When the period ends, Karpenter deletes "
        "the remaining pods, even those with a budget or do-not-disrupt"};
    for (const std::string& pool : pools)
      finding.commands.push_back(
          shell::kubectl("patch nodepool")
              .arg(pool)
              .flag("--type=merge")
              .flag("-p", R"({"spec":{"template":{"spec":{"terminationGracePeriod":"48h"}}}})")
              .text());
    out.push_back(std::move(finding));
  }

  std::vector<std::string> stuck = input.drifted_without_grace;
  std::erase_if(stuck, [&](const std::string& node) { return !blocked.contains(node); });
  if (stuck.empty()) return;
  out.push_back(
      {Severity::kNote,
       "karpenter",
       "Karpenter does not upgrade these drifted nodes, because a budget blocks a pod and their "
       "NodeClaims have no terminationGracePeriod: " +
           input::firstFewNames(stuck),
       "delete them one at a time. Karpenter then drains each node, and respects the budgets",
       {shell::kubectl("delete node").arg(stuck.front()).text()}});
}

// With the period, Karpenter also takes a node that has annotated pods. It launches no replacement
// for them beforehand, so their outage is longer than without the annotation.
void checkKarpenterOptOuts(const CheckInput& input, const snapshot::Snapshot& snapshot,
                           std::vector<CheckFinding>& out) {
  std::vector<std::string> names;
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (!snapshot::isActive(*pod) || pod->spec.runs_to_completion || pod->spec.node_name.empty() ||
        !input.nodes_with_grace.contains(pod->spec.node_name.str()))
      continue;
    const auto mark = conventions::optOutOf(*pod, snapshot.taken);
    if (mark && mark->name == "karpenter.sh/do-not-disrupt")
      names.push_back(kubeapi::objectKey(pod->meta));
  }
  if (names.empty()) return;
  std::ranges::sort(names);
  out.push_back({Severity::kNote, "karpenter",
                 "if their node drifts or expires, Karpenter deletes these pods at the end of its "
                 "terminationGracePeriod despite do-not-disrupt, and only then launches a node for "
                 "them: " +
                     input::firstFewNames(names),
                 "move them to a stable pool (docs/guides/savings.md)"});
}

}  // namespace stowage::check
