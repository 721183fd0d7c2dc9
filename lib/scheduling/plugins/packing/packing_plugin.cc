#include "scheduling/plugins/packing/packing_plugin.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

using placement::NodeIndex;

PluginDefinition definePacking() {
  using enum ExtensionPoint;
  PluginDefinition plugin{{.name = "Packing",
                           .points = {kScore},
                           .default_weight = 1,
                           .args = config::argsOf<PackingArgs>(config::ArgsVersion::kStowage)}};
  plugin.score = [](const Handle& handle) -> std::unique_ptr<ScorePlugin> {
    return std::make_unique<PackingPlugin>(handle.cache, handle.args.get<PackingArgs>());
  };
  return plugin;
}

PackingPlugin::PackingPlugin(ClusterCache& cache, const PackingArgs& args)
    : cache_(cache),
      weights_(args.weights()),
      spread_replicas_(args.spread_replicas),
      facts_(cache, args.prices),
      score_(std::make_unique<placement::PackingScore>(cache.stateForScores(), facts_, weights_)) {}

void PackingPlugin::setArrivals(std::span<const Shape* const> shapes) {
  score_ = std::make_unique<placement::PackingScore>(cache_.stateForScores(), facts_, weights_);
  for (const Shape* shape : shapes) arrived(*shape);
  score_->renewIfStale();
}

void PackingPlugin::arrived(const Shape& shape) {
  score_->arrived(shape.requests->amounts(),
                  facts_.selectionOf(shape.spec.node_selector, shape.spec.node_required));
}

std::string PackingPlugin::describe(const Shape& shape, const NodeView& node) {
  const placement::PackingTerms terms =
      score_->terms(node.info.index, shape.requests->amounts(), shape.spec.pinned);
  std::string text;
  for (const auto& [name, points] : {std::pair("fragmentation", terms.fragmentation),
                                     {"stranding", terms.stranding},
                                     {"fullness", terms.fullness},
                                     {"opening", terms.opening},
                                     {"scarcity", terms.scarcity},
                                     {"overcommitment", terms.overcommitment},
                                     {"pinning", terms.pinning}}) {
    if (const long long whole = std::llround(points); whole != 0)
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, whole);
  }
  return text;
}

// A node with more than half of the replicas would have more than half, rounded up, with this pod.
ReplicaSpreading::Share PackingPlugin::shareOf(const kubeapi::Pod& pod, NodeIndex node) const {
  const ReplicaCounts::Count siblings = cache_.peers().replicas().siblingsOf(pod, node);
  if (2 * siblings.on_node <= siblings.all || sharesSingleNodeClaim(pod)) return Share::kFair;
  return siblings.on_node == siblings.all ? Share::kAll : Share::kMost;
}

// No filter keeps such pods together, but on a second node the volume would not attach.
bool PackingPlugin::sharesSingleNodeClaim(const kubeapi::Pod& pod) const {
  return std::ranges::any_of(pod.spec.volumes, [&](const kubeapi::PodVolume& volume) {
    if (volume.kind != kubeapi::PodVolume::Kind::kClaim) return false;
    const ClaimKey key{pod.meta.ns, volume.claim_name};
    if (cache_.claimUsers().count(key) == 0) return false;
    const auto* claim = cache_.storage().claim(key);
    return claim == nullptr ||
           std::ranges::none_of(claim->object->access_modes,
                                [](const Symbol& mode) { return mode.view().ends_with("Many"); });
  });
}

}  // namespace stowage::scheduling
