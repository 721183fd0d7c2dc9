#include "scheduling/plugins/packing/packing_plugin.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "scheduling/framework/registry.h"
#include "scheduling/plugins/packing/large_images.h"
#include "scheduling/plugins/packing/zone_choice.h"

namespace stowage::scheduling {

using placement::NodeIndex;

PluginDefinition definePacking() {
  using enum ExtensionPoint;
  PluginDefinition plugin{{.name = "Packing",
                           .points = {kScore},
                           .default_weight = 1,
                           .args = config::argsOf<PackingArgs>(config::ArgsVersion::kStowage)}};
  plugin.packs_devices = true;
  plugin.score = [](const Handle& handle) -> std::unique_ptr<ScorePlugin> {
    return std::make_unique<PackingPlugin>(handle.cache, handle.args.get<PackingArgs>());
  };
  return plugin;
}

PackingPlugin::PackingPlugin(ClusterCache& cache, const PackingArgs& args)
    : cache_(cache),
      weights_(args.weights()),
      spread_replicas_(args.spread_replicas),
      devices_(cache, args.prices),
      facts_(cache, devices_, args.prices),
      score_(std::make_unique<placement::PackingScore>(cache.stateForScores(), facts_, weights_)) {
  cache.countImages();
}

void PackingPlugin::setArrivals(std::span<const Shape* const> shapes) {
  score_ = std::make_unique<placement::PackingScore>(cache_.stateForScores(), facts_, weights_);
  shared_ = nullptr;
  for (const Shape* shape : shapes) arrived(*shape);
  renewed();
}

bool PackingPlugin::renewed() {
  devices_.update();
  if (shared_ == devices_.shared()) return score_->renewIfStale();
  shared_ = devices_.shared();
  score_->snapshot().setDevices(shared_.get());
  return true;
}

std::int64_t PackingPlugin::score(const Shape& shape, const NodeView& node) {
  placement::DeviceChoice choice;
  const placement::Requests& requests =
      shape.spec.devices ? devices_.on(shape, node.info.index, choice) : shape.requests->amounts();
  return score_->score(node.info.index, requests, {shape.spec.pinned, shape.spec.followed}, choice);
}

// An empty node is an alternative only if all replicas of the workload are on one node.
bool PackingPlugin::isAlternative(const Shape& shape, Share share, NodeIndex best,
                                  NodeIndex other) {
  // A followed pod is one that other pods must join on its node. The cost already spreads such
  // pods, and any other node has less capacity for the pods that follow.
  if (shape.spec.followed) return false;
  if (share == Share::kFair && !score_->snapshot().usageOf(other).in_use) return false;
  placement::DeviceChoice here;
  placement::DeviceChoice there;
  devices_.on(shape, best, here);
  const placement::Requests& requests = devices_.on(shape, other, there);
  return there.skipped <= here.skipped &&
         score_->isAlternative(requests, best, other, share == Share::kAll);
}

void PackingPlugin::arrived(const Shape& shape) {
  devices_.update();
  score_->arrived(devices_.anyDriver() ? devices_.ofArrival(shape) : shape.requests->amounts(),
                  facts_.selectionOf(shape.spec.node_selector, shape.spec.node_required));
}

std::string PackingPlugin::describe(const Shape& shape, const NodeView& node) {
  placement::DeviceChoice choice;
  const placement::Requests& requests = devices_.on(shape, node.info.index, choice);
  const placement::PackingTerms terms =
      score_->terms(node.info.index, requests, {shape.spec.pinned, shape.spec.followed}, choice);
  std::string text;
  for (const auto& [name, points] : {std::pair("fragmentation", terms.fragmentation),
                                     {"stranding", terms.stranding},
                                     {"fullness", terms.fullness},
                                     {"opening", terms.opening},
                                     {"scarcity", terms.scarcity},
                                     {"overcommitment", terms.overcommitment},
                                     {"spare capacity", terms.spare},
                                     {"pinning", terms.pinning},
                                     {"partitions", terms.partitions},
                                     {"fallback", terms.fallback},
                                     {"followers", terms.followers}}) {
    if (const long long whole = std::llround(points); whole != 0)
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, whole);
  }
  return text;
}

// A node may have half of the replicas, rounded up, including this pod. The pod exceeds that limit
// if the node already has more than half of the existing replicas.
ReplicaSpreading::Share PackingPlugin::shareOf(const kubeapi::Pod& pod, NodeIndex node) const {
  if (!spread_replicas_) return Share::kFair;
  const ReplicaCounts::Replicas* siblings = cache_.peers().replicas().siblingsOf(pod);
  if (siblings == nullptr) return Share::kFair;
  const std::uint32_t on_node = siblings->by_node.at(node);
  if (2 * on_node <= siblings->all || sharesSingleNodeClaim(pod)) return Share::kFair;
  return on_node == siblings->all ? Share::kAll : Share::kMost;
}

bool PackingPlugin::isExposedOn(const kubeapi::Pod& pod, NodeIndex node) {
  return spread_replicas_ && exposure_.prepare(cache_.peers(), pod, node) &&
         exposure_.on(node) > 0 && !sharesSingleNodeClaim(pod);
}

bool PackingPlugin::hasChoiceOfZone(NodeIndex node) {
  return spread_replicas_ && !score_->snapshot().usageOf(node).in_use &&
         severalZones(cache_.peers()) != nullptr;
}

bool PackingPlugin::mayBreakTie(const kubeapi::Pod& pod, NodeIndex node) {
  return hasChoiceOfZone(node) || LargeImages(cache_, pod).bytesMissingOn(node) > 0;
}

NodeIndex PackingPlugin::breakTie(const kubeapi::Pod& pod, const placement::ScoredNode& best,
                                  std::span<const placement::ScoredNode> equals,
                                  std::span<const placement::FilterResult> results) {
  const bool has_replicas =
      spread_replicas_ && exposure_.prepare(cache_.peers(), pod, placement::kNoNode);
  NodeIndex chosen = best.node;
  if (hasChoiceOfZone(best.node)) {
    chosen = chooseZone({best, equals, results, has_replicas ? &exposure_ : nullptr},
                        *severalZones(cache_.peers()), score_->snapshot());
  }
  // The nodes that have the image often run the other replicas, so spreading takes precedence.
  const auto is_as_safe = [&, first = chosen](NodeIndex node) {
    return shareOf(pod, node) <= shareOf(pod, first) && !hasEvictedPod(node) &&
           (!has_replicas || exposure_.on(node) <= exposure_.on(first));
  };
  const LargeImages images(cache_, pod);
  std::int64_t missing = images.bytesMissingOn(chosen);
  for (const placement::ScoredNode& other : equals) {
    if (missing == 0) break;
    if (!costsTheSame(other, best, score_->snapshot())) continue;
    const std::int64_t missing_there = images.bytesMissingOn(other.node);
    if (missing_there >= missing || !is_as_safe(other.node)) continue;
    chosen = other.node;
    missing = missing_there;
  }
  return chosen;
}

// Returns whether the pod shares a claim that only one node can mount. Such pods must not be
// spread: no filter keeps them together, but the volume would not attach to a second node.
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
