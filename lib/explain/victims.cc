#include <fmt/format.h>

#include "explain/bound_pods.h"
#include "explain/object_text.h"
#include "scheduling/algorithm/preemption/preemption_state.h"

namespace stowage::explain {
namespace {

using kubeapi::ObjectChange;
using kubeapi::Pod;
using kubeapi::PodPtr;

// Returns the nominated pod that preempted this victim, or null if it is unknown.
PodPtr preemptorOf(const NodeFacts& node, const Pod& victim) {
  PodPtr best;
  for (const PodPtr& pod : node.nominated_pods) {
    if (pod->spec.priority <= victim.spec.priority) continue;
    if (best == nullptr || pod->spec.priority > best->spec.priority) best = pod;
  }
  return best;
}

// Repeats the preemptor's scheduling attempt in the earlier state, in which the victims still ran
// and the preemptor had no nominated node.
scheduling::PodInspection decisionAbout(simulation::VirtualCluster& cluster, const NodeFacts& node,
                                        const PodPtr& preemptor) {
  std::vector<ObjectChange<Pod>> changes;
  for (const PodPtr& pod : node.pods) {
    if (scheduling::preemptionCondition(*pod) == nullptr) continue;
    auto before = std::make_shared<Pod>(*pod);
    before->meta.deletion_time.reset();
    before->status.conditions.clear();
    changes.push_back({pod, before});
  }
  const PodPtr waiting = asPending(*preemptor);
  changes.push_back({preemptor, waiting});
  for (const auto& change : changes) cluster.apply(change);
  scheduling::PodInspection found = cluster.inspect(waiting);
  for (const auto& change : changes) cluster.apply(ObjectChange<Pod>{change.after, change.before});
  return found;
}

}  // namespace

bool explainVictim(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                   const PodPtr& pod, Explanation& out) {
  const kubeapi::Condition* condition = scheduling::preemptionCondition(*pod);
  if (condition == nullptr) return false;
  out.outcome = Outcome::kEnded;
  out.node = pod->spec.node_name;
  const NodeFacts* node = facts.find(out.node);
  const PodPtr preemptor = node == nullptr ? nullptr : preemptorOf(*node, *pod);
  if (preemptor == nullptr) {
    out.sentence = fmt::format("{} was evicted from {} for a pod of higher priority ({})",
                               podName(*pod), out.node.view(), condition->message);
    return true;
  }
  out.sentence = fmt::format(
      "{} (priority {}) is evicted from {} to make room for {} (priority {})", podName(*pod),
      pod->spec.priority, out.node.view(), podName(*preemptor), preemptor->spec.priority);
  const auto found = decisionAbout(cluster, *node, preemptor);
  if (found.gang || !found.preemption || found.preemption->candidates.empty()) return true;
  constexpr std::size_t kMaxNamedNodes = 5;
  std::vector<std::string> others;
  for (const auto& candidate : found.preemption->candidates) {
    if (candidate.node == out.node || others.size() == kMaxNamedNodes) continue;
    others.push_back(fmt::format("{} ({})", candidate.node.view(), listed(candidate.victims)));
  }
  out.notes.push_back(
      others.empty()
          ? "No other node would have had room after evictions."
          : fmt::format(
                "Evictions on {} would have helped, too. The scheduler prefers nodes where "
                "fewer PodDisruptionBudgets are broken, then victims of lower priority, then "
                "fewer of them.",
                listed(others)));
  return true;
}

}  // namespace stowage::explain
