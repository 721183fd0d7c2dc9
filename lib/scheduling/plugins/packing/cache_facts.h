// CacheFacts: what Packing asks about the cluster, answered from the ClusterCache. Single-threaded.
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <vector>

#include "placement/packing/cluster_facts.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/plugins/packing/device_requests.h"
#include "scheduling/plugins/packing/prices.h"

namespace stowage::scheduling {

class CacheFacts final : public placement::ClusterFacts {
 public:
  // `cache` and `devices` outlive it.
  CacheFacts(const ClusterCache& cache, DeviceRequests& devices, PriceArgs args)
      : cache_(cache), devices_(devices), args_(std::move(args)) {}

  // Describes the nodes that a pod accepts. The result refers to the arguments, which must outlive
  // it.
  [[nodiscard]] placement::NodeSelection selectionOf(
      const kubeapi::Labels& node_selector,
      const std::optional<kubeapi::NodeSelector>& required) const;

  void renew() override;
  void occupancyOf(placement::NodeIndex node, Occupancy& out) const override;
  void visitWorkloadPods(const VisitPod& visit) const override;
  [[nodiscard]] const std::vector<PoolLabel>& poolLabels() const override { return pool_labels_; }
  [[nodiscard]] bool isTainted(placement::NodeIndex node) const override;
  [[nodiscard]] double weightOf(placement::ResourceId resource) const override {
    return prices_.weightOf(cache_.state().resourceName(resource).view());
  }
  [[nodiscard]] double scarceUpTo(placement::ResourceId resource) const override {
    return prices_.scarceUpTo(cache_.state().resourceName(resource).view());
  }
  [[nodiscard]] double priceOf(placement::NodeIndex node) const override;

 private:
  void findPoolLabels();
  [[nodiscard]] std::uint64_t nodeChanges() const {
    return cache_.nodeChanges() + cache_.deviceColumns().offerChanges();
  }

  const ClusterCache& cache_;
  DeviceRequests& devices_;
  // Owns the requests that the result of the last occupancyOf() points to.
  mutable std::list<placement::Requests> terminating_;
  const PriceArgs args_;
  Prices prices_;
  // The value of nodeChanges() when the prices and pool labels were last computed.
  std::optional<std::uint64_t> node_changes_;
  std::vector<double> node_prices_;  // Indexed by node.
  std::vector<PoolLabel> pool_labels_;
};

// Returns the prices of the nodes in `cache`, which must outlive the result.
Prices pricesIn(const ClusterCache& cache, const PriceArgs& args);

}  // namespace stowage::scheduling
