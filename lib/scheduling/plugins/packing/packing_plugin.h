// Packing: prefers the node on which the pod costs least (placement/packing/packing.h), and keeps
// the replicas of a workload from sharing one node or zone. Single-threaded.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "placement/packing/packing.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/plugin.h"
#include "scheduling/plugins/packing/cache_facts.h"
#include "scheduling/plugins/packing/packing_args.h"
#include "scheduling/plugins/packing/replica_exposure.h"

namespace stowage::scheduling {

class PackingPlugin final : public ScorePlugin, private ReplicaSpreading {
 public:
  // `cache` outlives the plugin.
  PackingPlugin(ClusterCache& cache, const PackingArgs& args);

  [[nodiscard]] placement::Normalise normalise() const override {
    return placement::Normalise::kMinMax;
  }
  // Nodes in use get equal points, so that the pod's preferences decide among them.
  [[nodiscard]] placement::Normalise normaliseBesidePreferences() const override {
    return placement::Normalise::kNearMax;
  }
  [[nodiscard]] std::int64_t score(const Shape& shape, const NodeView& node) override;
  [[nodiscard]] std::uint64_t epoch(const Shape& shape) const override;
  [[nodiscard]] bool rawBreaksTies() const override { return true; }
  [[nodiscard]] bool packsByDuration() const override { return packs_by_duration_; }
  void arrived(const Shape& shape) override;
  [[nodiscard]] std::size_t window() const override { return weights_.window; }
  void setArrivals(std::span<const Shape* const> shapes) override;
  bool renewed() override;
  [[nodiscard]] std::string describe(const Shape& shape, const NodeView& node) override;
  [[nodiscard]] ReplicaSpreading* replicaSpreading() override { return this; }

 private:
  void setPod(const kubeapi::Pod& pod) override;
  [[nodiscard]] Share shareOf(placement::NodeIndex node) const override {
    return exposure_.shareOf(node);
  }
  [[nodiscard]] bool isAlternative(const Shape& shape, placement::SpreadGoal goal,
                                   placement::NodeIndex best, placement::NodeIndex other) override;
  [[nodiscard]] std::uint64_t exposureOn(placement::NodeIndex node) const override {
    return exposure_.on(node);
  }
  [[nodiscard]] bool zoneHasAll(placement::NodeIndex node) const override {
    return exposure_.zoneHasAll(node);
  }
  [[nodiscard]] std::span<const placement::NodeIndex> nodesInUse() const override {
    return score_->snapshot().nodesInUse();
  }
  [[nodiscard]] placement::RoomTaken roomTakenOn(const Shape& shape,
                                                 placement::NodeIndex node) override;
  [[nodiscard]] bool hasEvictedPod(placement::NodeIndex node) override {
    return score_->snapshot().usageOf(node).has_evicted_pod;
  }
  [[nodiscard]] bool isFullerAndAlike(placement::NodeIndex node,
                                      placement::NodeIndex other) override {
    return score_->snapshot().isFullerAndAlike(node, other);
  }
  [[nodiscard]] bool mayBreakTie(const kubeapi::Pod& pod, placement::NodeIndex node) override;
  [[nodiscard]] placement::NodeIndex breakTie(
      const kubeapi::Pod& pod, const placement::ScoredNode& best,
      std::span<const placement::ScoredNode> equals,
      std::span<const placement::FilterResult> results) override;
  [[nodiscard]] std::uint64_t localVolumesBeside(const Shape& shape,
                                                 placement::NodeIndex node) override;
  [[nodiscard]] bool getsLocalVolume(const Shape& shape, placement::NodeIndex node) const;
  [[nodiscard]] placement::PodTraits traitsOf(const Shape& shape, placement::NodeIndex node);
  [[nodiscard]] bool hasChoiceOfZone(placement::NodeIndex node);
  [[nodiscard]] bool sharesSingleNodeClaim(const kubeapi::Pod& pod) const;

  ClusterCache& cache_;
  const placement::PackingWeights weights_;
  const bool spread_replicas_;
  const bool packs_by_duration_;
  ReplicaExposure exposure_;
  DeviceRequests devices_;
  std::shared_ptr<const placement::Devices> shared_;  // Keeps alive the devices that score_ reads.
  CacheFacts facts_;
  std::unique_ptr<placement::PackingScore> score_;
};

}  // namespace stowage::scheduling
