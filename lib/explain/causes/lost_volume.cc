// Recognises a local volume whose node is no longer in the cluster.
#include <fmt/format.h>

#include <algorithm>

#include "conventions/node_keys.h"
#include "explain/causes/causes.h"
#include "explain/claims.h"
#include "explain/object_text.h"

namespace stowage::explain {
namespace {

bool hasLostItsNode(const PodClaim& claim, const ClusterFacts& facts) {
  if (claim.volume == nullptr || !claim.volume->node_affinity || localNodeOf(*claim.volume).empty())
    return false;
  const kubeapi::NodeSelector& place = *claim.volume->node_affinity;
  return std::ranges::none_of(facts.nodes(), [&](const NodeFacts& each) {
    return kubeapi::matches(place, each.node->meta.labels, each.node->meta.name);
  });
}

// Returns the node with the fewest taints, and prefers workers to the control plane.
const NodeFacts& leastTaintedNode(const ClusterFacts& facts) {
  return *std::ranges::min_element(facts.nodes(), {}, [](const NodeFacts& each) {
    return std::pair(conventions::isControlPlane(*each.node), each.node->taints.size());
  });
}

}  // namespace

std::optional<Cause> lostVolume(const StuckPod& stuck) {
  std::vector<PodClaim> lost = claimsOf(stuck.facts.objects(), *stuck.pod);
  std::erase_if(lost, [&](const PodClaim& each) { return !hasLostItsNode(each, stuck.facts); });
  if (lost.empty()) return std::nullopt;
  const PodClaim& first = lost.front();
  const std::string lost_node = localNodeOf(*first.volume);
  Cause cause;
  cause.sentence = fmt::format("{} needs the local volume {} of claim {}, and its node {} is gone",
                               podName(*stuck.pod), first.volume->meta.name.view(),
                               first.name.view(), lost_node);
  cause.notes.push_back(fmt::format(
      "The data is on the disk of {0}. If {0} returns with that disk, the pod keeps its data. "
      "Another machine of the same name has none of it.",
      lost_node));
  const auto runs_there = [&](const kubeapi::PodPtr& each) {
    return each->spec.node_name.view() == lost_node && !each->meta.deletion_time &&
           !kubeapi::isTerminal(*each);
  };
  // If pods still run on the node, it may only be missing from the input. Do not propose deleting
  // data in that case.
  if (std::ranges::any_of(stuck.facts.objects().all<kubeapi::Pod>(), runs_there)) {
    cause.sentence += " or was not read: pods are still bound to it";
    return cause;
  }
  // Try the new claim without a manually provided volume first. The search keeps the first attempt
  // that makes the pod fit.
  for (const bool needs_volume : {false, true}) {
    Attempt& attempt = cause.attempts.emplace_back(Attempt{&leastTaintedNode(stuck.facts), {}});
    for (const PodClaim& claim : lost)
      attempt.remedies.push_back(replaceClaim(*stuck.pod, claim.claim, needs_volume));
  }
  return cause;
}

}  // namespace stowage::explain
