#include "scheduling/algorithm/nominated_pods.h"

#include <algorithm>
#include <utility>

#include "scheduling/cache/trial.h"

namespace stowage::scheduling {
namespace {

using placement::FilterResult;
using placement::Fit;
using placement::NodeIndex;

// Whether the pod must leave the resources of that nominated pod alone. A nominated pod of the same
// name is its own predecessor (queue/restart_reservations.h).
bool yieldsTo(const kubeapi::Pod& pod, const kubeapi::Pod& nominated) {
  const bool same = nominated.meta.name == pod.meta.name && nominated.meta.ns == pod.meta.ns;
  return nominated.spec.priority >= pod.spec.priority && !same;
}

bool yieldsToAny(const kubeapi::Pod& pod, const std::vector<kubeapi::PodPtr>& nominated) {
  return std::any_of(nominated.begin(), nominated.end(),
                     [&](const auto& each) { return yieldsTo(pod, *each); });
}

void putNominatedOn(Trial& trial, const Attempt& attempt, NodeIndex node,
                    const std::vector<kubeapi::PodPtr>& nominated) {
  for (const kubeapi::PodPtr& pod : nominated) {
    if (yieldsTo(attempt.pod, *pod)) trial.putOn(pod, node);
  }
}

FilterResult checkBesideNominated(const ClusterView& view, ProfileRunner& profile,
                                  const Attempt& attempt, NodeIndex node,
                                  const std::vector<kubeapi::PodPtr>& nominated) {
  Trial trial(view.cache);
  putNominatedOn(trial, attempt, node, nominated);
  return profile.search().checkNow(attempt, node);
}

}  // namespace

FilterResult checkWithNominated(const ClusterView& view, ProfileRunner& profile,
                                const Attempt& attempt, NodeIndex node) {
  const auto& nominated = view.nominator.on(view.cache.nodeAt(node).name);
  if (yieldsToAny(attempt.pod, nominated)) {
    const FilterResult beside = checkBesideNominated(view, profile, attempt, node, nominated);
    if (beside.fit != Fit::kFits) return beside;
  }
  return profile.search().checkNow(attempt, node);
}

std::vector<NodeFilterResult> blockedByNominations(const ClusterView& view, ProfileRunner& profile,
                                                   const Attempt& attempt) {
  std::vector<NodeFilterResult> blocked;
  for (const auto& [name, nominated] : view.nominator.nodes()) {
    const NodeIndex node = view.cache.state().findNode(name);
    if (node == placement::kNoNode || !yieldsToAny(attempt.pod, nominated)) continue;
    const FilterResult beside = checkBesideNominated(view, profile, attempt, node, nominated);
    if (beside.fit != Fit::kFits) blocked.push_back({node, beside});
  }
  std::sort(blocked.begin(), blocked.end(),
            [](const NodeFilterResult& a, const NodeFilterResult& b) { return a.node < b.node; });
  return blocked;
}

FilterFacts factsWithNominated(const ClusterView& view, ProfileRunner& profile,
                               const Attempt& attempt, NodeIndex node) {
  Trial trial(view.cache);
  putNominatedOn(trial, attempt, node, view.nominator.on(view.cache.nodeAt(node).name));
  PodInspection found = profile.diagnosis().inspectNode(attempt, {}, node);
  return found.nodes.empty() ? FilterFacts() : std::move(found.nodes.front().facts);
}

}  // namespace stowage::scheduling
