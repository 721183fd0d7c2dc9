#include "explain/claims.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "base/text.h"
#include "explain/object_text.h"
#include "scheduling/volumes/storage_state.h"
#include "scheduling/volumes/volume_needs.h"

namespace stowage::explain {
namespace {

using Kind = kubeapi::PodVolume::Kind;

// Returns whether the key identifies a single node. Examples are kubernetes.io/hostname,
// metadata.name, and keys of drivers such as topology.topolvm.io/node.
bool namesOneNode(std::string_view key) {
  const std::string name = base::lowerCase(key);
  return std::ranges::any_of(
      std::array{"hostname", "host", "node", "nodename", "nodeid", "node-id", "metadata.name"},
      [&](const char* end) { return name.ends_with(end); });
}

}  // namespace

std::vector<PodClaim> claimsOf(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod) {
  std::vector<PodClaim> claims;
  for (const kubeapi::PodVolume& volume : pod.spec.volumes) {
    if (volume.kind != Kind::kClaim && volume.kind != Kind::kEphemeral) continue;
    PodClaim& found = claims.emplace_back();
    found.name = scheduling::claimNameOf(pod, volume);
    found.claim = objects.find<kubeapi::PersistentVolumeClaim>(pod.meta.ns, found.name);
    if (found.claim == nullptr) continue;
    found.volume = objects.find<kubeapi::PersistentVolume>({}, found.claim->volume_name);
    const auto cls = objects.find<kubeapi::StorageClass>({}, scheduling::classOf(*found.claim));
    found.waits_for_pod = cls != nullptr && cls->wait_for_first_consumer;
  }
  return claims;
}

std::string topologyTextOf(const kubeapi::PersistentVolume& volume) {
  std::vector<std::string> terms;
  if (!volume.node_affinity) return {};
  for (const auto& term : volume.node_affinity->terms) {
    std::string text;
    for (const auto* rules : {&term.match_expressions, &term.match_fields}) {
      for (const auto& rule : *rules) text += (text.empty() ? "" : ",") + requirementText(rule);
    }
    terms.push_back(std::move(text));
  }
  return fmt::format("{}", fmt::join(terms, " or "));
}

std::string localNodeOf(const kubeapi::PersistentVolume& volume) {
  if (!volume.node_affinity) return {};
  for (const auto& term : volume.node_affinity->terms) {
    for (const auto* rules : {&term.match_expressions, &term.match_fields}) {
      for (const auto& rule : *rules) {
        if (rule.op == kubeapi::SelectorOperator::kIn && !rule.values.empty() &&
            namesOneNode(rule.key.view()))
          return rule.values.front().str();
      }
    }
  }
  return {};
}

bool hasLocalVolume(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod) {
  return std::ranges::any_of(claimsOf(objects, pod), [](const PodClaim& claim) {
    return claim.volume != nullptr && !localNodeOf(*claim.volume).empty();
  });
}

}  // namespace stowage::explain
