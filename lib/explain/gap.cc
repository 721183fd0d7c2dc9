#include "explain/gap.h"

#include <algorithm>
#include <array>
#include <string_view>

namespace stowage::explain {
namespace {

using kubeapi::TaintEffect;

// Something that no change of the pod or the node closes.
constexpr double kHopeless = 50;

void compareLabels(const kubeapi::Pod& pod, const kubeapi::Node& node, Gap& gap) {
  for (const auto& [key, value] : pod.spec.node_selector) {
    const Symbol* has = node.meta.labels.find(key);
    if (has == nullptr || !(*has == value))
      gap.labels.push_back({key, kubeapi::SelectorOperator::kIn, {value}});
  }
  const auto& required = pod.spec.affinity.node_required;
  gap.affinity = required && !kubeapi::matches(*required, node.meta.labels, node.meta.name);
  gap.size += 4 * static_cast<double>(gap.labels.size()) + (gap.affinity ? 4 : 0);
}

void compareTaints(const kubeapi::Pod& pod, const kubeapi::Node& node, bool healthy, Gap& gap) {
  for (const kubeapi::Taint& taint : node.taints) {
    const bool hard =
        taint.effect == TaintEffect::kNoSchedule || taint.effect == TaintEffect::kNoExecute;
    if (!hard || kubeapi::tolerates(pod.spec.tolerations, taint)) continue;
    if (healthy && isSymptom(taint)) continue;
    // The node controller gives it to each cordoned node, and takes it back.
    if (node.unschedulable && taint.key.view() == "node.kubernetes.io/unschedulable") continue;
    gap.taints.push_back(taint);
    gap.size += isSymptom(taint) ? 6 : taint.key.view().starts_with("node-role.") ? 7 : 4;
  }
}

template <typename Free>
void compareRoom(const PodNeeds& needs, const NodeFacts& node, const Free& free, Gap& gap) {
  for (const auto& [resource, asked] : needs.requests) {
    const std::int64_t left = free(resource);
    if (left >= asked) continue;
    gap.lacks.push_back({resource, asked, left, node.allocatableOf(resource)});
    gap.hopeless = gap.hopeless || left < 1;
    gap.size += left < 1 ? kHopeless / 2
                         : 1 + 8 * static_cast<double>(asked - left) / static_cast<double>(asked);
  }
}

void compareVolumes(const PodNeeds& needs, const kubeapi::Node& node, Gap& gap) {
  for (const PodClaim& claim : needs.claims) {
    if (reaches(claim, node)) continue;
    gap.volumes.push_back(&claim);
    gap.hopeless = true;
    gap.size += kHopeless;
  }
}

}  // namespace

PodNeeds::PodNeeds(const ClusterFacts& facts, const kubeapi::Pod& asking)
    : pod(asking), claims(claimsOf(facts.objects(), asking)) {
  requests = kubeapi::podRequests(asking, kubeapi::RequestSource::kSpec, facts.features()).amounts;
  requests.emplace_back("pods", 1);
  std::erase_if(requests, [](const auto& request) { return request.second == 0; });
}

bool isSymptom(const kubeapi::Taint& taint) {
  constexpr std::array<std::string_view, 5> kPrefixes = {
      "node.kubernetes.io/", "node.cloudprovider.kubernetes.io/", "ToBeDeletedByClusterAutoscaler",
      "DeletionCandidateOfClusterAutoscaler", "karpenter.sh/"};
  return std::any_of(kPrefixes.begin(), kPrefixes.end(),
                     [&](std::string_view prefix) { return taint.key.view().starts_with(prefix); });
}

bool isAboutNode(const Gap& gap) {
  return gap.cordoned || gap.affinity || !gap.taints.empty() || !gap.labels.empty();
}

Gap gapOf(const PodNeeds& needs, const NodeFacts& node) {
  Gap gap;
  gap.cordoned = node.node->unschedulable;
  if (gap.cordoned) gap.size += 2.5;
  compareTaints(needs.pod, *node.node, false, gap);
  compareLabels(needs.pod, *node.node, gap);
  compareRoom(
      needs, node, [&](const Symbol& resource) { return node.freeFor(needs.pod, resource); }, gap);
  compareVolumes(needs, *node.node, gap);
  return gap;
}

Gap gapOfEmpty(const PodNeeds& needs, const NodeFacts& node) {
  Gap gap;
  compareTaints(needs.pod, *node.node, true, gap);
  compareLabels(needs.pod, *node.node, gap);
  compareRoom(
      needs, node, [&](const Symbol& resource) { return node.allocatableOf(resource); }, gap);
  compareVolumes(needs, *node.node, gap);
  return gap;
}

}  // namespace stowage::explain
