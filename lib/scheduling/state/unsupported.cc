#include "scheduling/state/unsupported.h"

#include <algorithm>
#include <string_view>

#include "scheduling/cache/gangs/membership.h"
#include "scheduling/cache/peers/rule_entries.h"
#include "scheduling/devices/pod_claims.h"

namespace stowage::scheduling {
namespace {

// Every requirement is checked on every node, so a pod with more could stall scheduling.
constexpr std::size_t kMaxAffinityRequirements = 1000;
// No node can attach more volumes than this.
constexpr std::size_t kMaxVolumes = 256;
constexpr std::size_t kMaxPeerTerms = 128;

Refusal refusal(std::string_view plugin, std::string_view field) {
  return {pluginId(plugin),
          std::string(field) + " is not supported by this version of stowage-scheduler"};
}

// The number of volumes is limited because each one is checked on every node.
std::optional<Refusal> ofVolumes(const kubeapi::Pod& pod) {
  if (pod.spec.volumes.size() <= kMaxVolumes) return std::nullopt;
  return refusal("VolumeBinding", "spec.volumes with more than 256 claims and disks");
}

// Every decision about the pod evaluates all its rules about other pods. Once it is on a node, the
// decisions about other pods evaluate them, too.
std::optional<Refusal> ofPeers(const kubeapi::Pod& pod) {
  const auto terms = [](const kubeapi::PodAffinityRules& rules) {
    return rules.required.size() + rules.preferred.size();
  };
  const kubeapi::Affinity& affinity = pod.spec.affinity;
  if (terms(affinity.pod_affinity) > kMaxPeerTerms) {
    return refusal("InterPodAffinity", "spec.affinity.podAffinity with more than 128 terms");
  }
  if (terms(affinity.pod_anti_affinity) > kMaxPeerTerms) {
    return refusal("InterPodAffinity", "spec.affinity.podAntiAffinity with more than 128 terms");
  }
  if (pod.spec.spread.size() > kMaxPeerTerms) {
    return refusal("PodTopologySpread",
                   "spec.topologySpreadConstraints with more than 128 constraints");
  }
  return std::nullopt;
}

std::size_t requirements(const kubeapi::NodeSelectorTerm& term) {
  return term.match_expressions.size() + term.match_fields.size();
}

std::optional<Refusal> ofSize(const kubeapi::Pod& pod) {
  std::size_t count = 0;
  if (pod.spec.affinity.node_required) {
    for (const auto& term : pod.spec.affinity.node_required->terms) count += requirements(term);
  }
  for (const auto& preferred : pod.spec.affinity.node_preferred) {
    count += requirements(preferred.term);
  }
  if (count <= kMaxAffinityRequirements) return std::nullopt;
  return refusal("NodeAffinity", "spec.affinity.nodeAffinity with more than 1000 requirements");
}

std::optional<Refusal> ofLists(const kubeapi::Pod& pod) {
  const RuleEntries entries = ruleEntries(pod);
  if (entries.total() <= kMaxRuleEntries) return std::nullopt;
  const std::size_t most = std::max({entries.nodes, entries.peers, entries.spread});
  const std::string_view plugin = most == entries.peers   ? "InterPodAffinity"
                                  : most == entries.nodes ? "NodeAffinity"
                                                          : "PodTopologySpread";
  return refusal(plugin, "spec.affinity and spec.topologySpreadConstraints with more than " +
                             std::to_string(kMaxRuleEntries) +
                             " entries in all lists together (this pod has " +
                             std::to_string(entries.total()) + ")");
}

}  // namespace

std::optional<Refusal> unsupportedFeature(const kubeapi::Pod& pod) {
  if (auto found = ofPeers(pod)) return found;
  if (auto found = ofVolumes(pod)) return found;
  // Snapshots from older versions of the scheduler omit the names of the claims.
  if (pod.spec.has_resource_claims && pod.spec.resource_claims.empty())
    return refusal("DynamicResources", "spec.resourceClaims without names");
  if (pod.spec.resource_claims.size() > kMaxPodClaims)
    return refusal("DynamicResources", "spec.resourceClaims with more than 256 claims");
  if (const std::string_view mark = unknownGangMark(pod); !mark.empty()) {
    Refusal gang = refusal("GangScheduling", "a gang that is named by " + std::string(mark));
    gang.message +=
        "; add the label stowage.dev/pod-group and the annotation stowage.dev/min-count";
    return gang;
  }
  if (auto found = ofSize(pod)) return found;
  return ofLists(pod);
}

}  // namespace stowage::scheduling
