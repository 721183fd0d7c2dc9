// Karpenter upgrades nodes by drift. It does not taint a node on which a budget blocks a pod,
// unless the NodeClaim has a terminationGracePeriod. Without the taint, startFirst sees no drain.
// Source: Karpenter, pkg/controllers/disruption/types.go.
#include <algorithm>
#include <set>

#include "check/rules.h"
#include "conventions/pod_marks.h"
#include "input/missing_input.h"
#include "shell/command.h"
#include "simulation/eviction_api.h"
#include "snapshot/pod_moves.h"

namespace stowage::check {

void checkKarpenterDrift(const CheckInput& input, const snapshot::Snapshot& snapshot,
                         std::vector<CheckFinding>& out) {
  if (input.pools_without_grace.empty() && input.drifted_without_grace.empty()) return;
  const simulation::EvictionApi evictions(snapshot.objects);
  std::set<std::string> blocked;
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (!evictions.dryRun(*pod).refusal.empty()) blocked.insert(pod->spec.node_name.str());
  }
  // Setting the period replaces all nodes of a pool, which is not worth it while nothing blocks.
  if (blocked.empty()) return;

  if (!input.pools_without_grace.empty()) {
    CheckFinding finding{
        Severity::kNote, "karpenter",
        "these NodePools have no terminationGracePeriod, so Karpenter never upgrades a node on "
        "which a PodDisruptionBudget blocks a pod: " +
            input::firstFewNames(input.pools_without_grace),
        "set the period. That replaces the pool's nodes. When the period ends, Karpenter deletes "
        "the remaining pods, even those with a budget or do-not-disrupt"};
    for (const std::string& pool : input.pools_without_grace)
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
