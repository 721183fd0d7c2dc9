#include "scheduling/plugins/packing/packing_plugin.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <utility>

#include "scheduling/cache/node_bound/node_bound_pods.h"
#include "scheduling/framework/registry.h"
#include "scheduling/plugins/packing/large_images.h"
#include "scheduling/plugins/packing/zone_choice.h"

namespace stowage::scheduling {

using placement::NodeIndex;
using placement::SpreadGoal;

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
      packs_by_duration_(args.pack_by_duration &&
                         args.mode == placement::PackingMode::kConsolidate),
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
  cache_.nodeBound().update();
  devices_.update();
  if (shared_ == devices_.shared()) return score_->renewIfStale();
  shared_ = devices_.shared();
  score_->snapshot().setDevices(shared_.get());
  return true;
}

std::uint64_t PackingPlugin::epoch(const Shape& shape) const {
  const bool reads_storage = shape.spec.need_with_new_volume != RoomNeed::kNone;
  return (shape.spec.devices ? cache_.devices().epoch() : 0) +
         (reads_storage ? cache_.storage().version() + cache_.nodeChanges() : 0);
}

bool PackingPlugin::getsLocalVolume(const Shape& shape, NodeIndex node) const {
  const ShapeSpec& spec = shape.spec;
  return spec.need_with_new_volume != RoomNeed::kNone && spec.volumes &&
         cache_.nodeBound().finder().isBoundTo(
             {spec.node_selector, spec.node_required, spec.volumes->ns, spec.volumes->volumes},
             node);
}

placement::PodTraits PackingPlugin::traitsOf(const Shape& shape, NodeIndex node) {
  const RoomNeed own =
      getsLocalVolume(shape, node) ? shape.spec.need_with_new_volume : RoomNeed::kNone;
  return {shape.spec.pinned, shape.spec.followed,
          cache_.nodeBound().roomTakenOn(node, shape.requests->amounts(), shape.spec.ports, own)};
}

std::int64_t PackingPlugin::score(const Shape& shape, const NodeView& node) {
  placement::DeviceChoice choice;
  const placement::Requests& requests =
      shape.spec.devices ? devices_.on(shape, node.info.index, choice) : shape.requests->amounts();
  return score_->score(node.info.index, requests, traitsOf(shape, node.info.index), choice);
}

placement::RoomTaken PackingPlugin::roomTakenOn(const Shape& shape, NodeIndex node) {
  return cache_.nodeBound().roomTakenOn(node, shape.requests->amounts(), shape.spec.ports);
}

bool PackingPlugin::isAlternative(const Shape& shape, SpreadGoal goal, NodeIndex best,
                                  NodeIndex other) {
  // A followed pod is one that other pods must join on its node. The cost already spreads such
  // pods, and any other node has less capacity for the pods that follow.
  if (shape.spec.followed) return false;
  if (goal == SpreadGoal::kBetterNodeInUse && !score_->snapshot().usageOf(other).in_use)
    return false;
  // Only a workload's second node may cost a node-bound pod its room to grow. Nothing may keep such
  // a pod from returning.
  const placement::RoomTaken on_best = traitsOf(shape, best).room_taken;
  const placement::RoomTaken on_other = traitsOf(shape, other).room_taken;
  if (on_other.of_return > 0 && on_best.of_return == 0) return false;
  if (on_other.of_all > 0 && on_best.of_all == 0 && goal != SpreadGoal::kSecondNode) return false;
  placement::DeviceChoice here;
  placement::DeviceChoice there;
  devices_.on(shape, best, here);
  const placement::Requests& requests = devices_.on(shape, other, there);
  return there.skipped <= here.skipped && score_->isAlternative(requests, best, other, goal);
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
      score_->terms(node.info.index, requests, traitsOf(shape, node.info.index), choice);
  std::string text;
  for (const auto& [name, points] : {std::pair("fragmentation", terms.fragmentation),
                                     {"stranding", terms.stranding},
                                     {"fullness", terms.fullness},
                                     {"opening", terms.opening},
                                     {"scarcity", terms.scarcity()},
                                     {"overcommitment", terms.overcommitment},
                                     {"spare capacity", terms.spare},
                                     {"node-bound pods", terms.node_bound},
                                     {"pinning", terms.pinning},
                                     {"partitions", terms.partitions},
                                     {"fallback", terms.fallback},
                                     {"followers", terms.followers}}) {
    if (const long long whole = std::llround(points); whole != 0)
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, whole);
  }
  return text;
}

void PackingPlugin::setPod(const kubeapi::Pod& pod) {
  if (spread_replicas_ && !sharesSingleNodeClaim(pod)) {
    exposure_.setPod(cache_, pod);
  } else {
    exposure_.clear();
  }
}

std::uint64_t PackingPlugin::localVolumesBeside(const Shape& shape, NodeIndex node) {
  if (!getsLocalVolume(shape, node)) return 0;
  return static_cast<std::uint64_t>(cache_.nodeBound().roomOn(node).podsWithClaims());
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
  NodeIndex chosen = best.node;
  if (hasChoiceOfZone(best.node)) {
    chosen = chooseZone({best, equals, results, exposure_}, *severalZones(cache_.peers()),
                        score_->snapshot());
  }
  // The nodes that have the image often run the other replicas, so spreading takes precedence.
  const auto is_as_safe = [&, first = chosen](NodeIndex node) {
    return shareOf(node) <= shareOf(first) && !hasEvictedPod(node) &&
           exposure_.on(node) <= exposure_.on(first);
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
