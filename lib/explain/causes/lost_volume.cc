// A volume on the disk of a node that is no longer in the cluster.
#include <fmt/format.h>

#include <algorithm>

#include "conventions/node_keys.h"
#include "explain/causes/causes.h"
#include "explain/claims.h"
#include "explain/object_text.h"

namespace stowage::explain {
namespace {

bool hasLostItsNode(const PodClaim& claim, const ClusterFacts& facts) {
  if (claim.volume == nullptr || !claim.volume->node_affinity || homeOf(*claim.volume).empty())
    return false;
  const kubeapi::NodeSelector& place = *claim.volume->node_affinity;
  return std::ranges::none_of(facts.nodes(), [&](const NodeFacts& each) {
    return kubeapi::matches(place, each.node->meta.labels, each.node->meta.name);
  });
}

// The first worker, of those without taints if there is one.
const NodeFacts& plainestNode(const ClusterFacts& facts) {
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
  const std::string home = homeOf(*first.volume);
  Cause cause;
  cause.sentence =
      fmt::format("{} needs the local volume {} of claim {}, and its node {} is gone",
                  podName(*stuck.pod), first.volume->meta.name.view(), first.name.view(), home);
  cause.notes.push_back(fmt::format(
      "The data is on the disk of {0}. If {0} returns with that disk, the pod keeps its data. "
      "Another machine of the same name has none of it.",
      home));
  const auto runs_there = [&](const kubeapi::PodPtr& each) {
    return each->spec.node_name.view() == home && !each->meta.deletion_time &&
           !kubeapi::isTerminal(*each);
  };
  // Nobody should give up data because a file lacks a node.
  if (std::ranges::any_of(stuck.facts.objects().all<kubeapi::Pod>(), runs_there)) {
    cause.sentence += " or was not read: pods are still bound to it";
    return cause;
  }
  // Of these two, the search keeps the first that places the pod.
  for (const bool needs_volume : {false, true}) {
    Attempt& attempt = cause.attempts.emplace_back(Attempt{&plainestNode(stuck.facts), {}});
    for (const PodClaim& claim : lost)
      attempt.remedies.push_back(replaceClaim(*stuck.pod, claim.claim, needs_volume));
  }
  return cause;
}

}  // namespace stowage::explain
