// DeviceRequests: the requests of pods as Packing counts them, with the devices of their claims in
// place of the extended resources that claims serve. Only drivers that have a weight count.
// Single-threaded.
#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "placement/packing/packing.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/cache/device_columns.h"
#include "scheduling/plugins/packing/prices.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

class DeviceRequests {
 public:
  // `cache` outlives it.
  DeviceRequests(ClusterCache& cache, const PriceArgs& args) : cache_(cache), prices_(args) {}

  // Follows the drivers of the cluster. To be called before each arrival and decision. Cheap.
  void update();
  [[nodiscard]] bool anyDriver() const { return !drivers_.empty(); }
  // Of the driver that shares devices on most nodes. Null: there is none.
  [[nodiscard]] const std::shared_ptr<const placement::Devices>& shared() const { return shared_; }

  // These three return a reference that is valid until the next call.
  const placement::Requests& ofArrival(const Shape& shape);
  // Pods that share a claim have equal parts of it.
  const placement::Requests& ofRunning(const CachedPod& pod);
  // What the allocator would give the pod on a feasible node.
  const placement::Requests& on(const Shape& shape, placement::NodeIndex node,
                                placement::DeviceChoice& choice);

 private:
  struct Driver {
    Symbol name;
    placement::ResourceId column = 0;
  };
  struct OnNode {
    std::uint64_t version = 0;
    std::vector<dra::DriverAmount> taken;
    placement::DeviceChoice choice;
  };
  // Each snapshot of Packing voids all scores, but not what the allocator found.
  struct KnownNeeds {
    DeviceNeeds needs;
    std::vector<OnNode> nodes;  // [slot]
  };

  KnownNeeds& knownOf(const Shape& shape, const DeviceNeeds& needs);
  [[nodiscard]] OnNode allocate(const DeviceNeeds& needs, const kubeapi::Node& node) const;
  void startWith(const placement::Requests& requests, placement::NodeIndex node);
  void add(const Symbol& driver, std::int64_t amount);

  ClusterCache& cache_;
  const Prices prices_;
  std::uint64_t offer_changes_ = 0;
  std::vector<Driver> drivers_;
  std::shared_ptr<const placement::Devices> shared_;
  std::deque<std::shared_ptr<KnownNeeds>> known_;  // oldest first
  placement::Requests result_;
};

}  // namespace stowage::scheduling
