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

  // Refreshes the list of DRA drivers. Call it before each arrival and decision. Cheap.
  void update();
  [[nodiscard]] bool anyDriver() const { return !drivers_.empty(); }
  // Returns the devices of the driver that offers shared devices on the most nodes, or null.
  [[nodiscard]] const std::shared_ptr<const placement::Devices>& shared() const { return shared_; }

  // These three return a reference that is valid until the next call.
  const placement::Requests& ofArrival(const Shape& shape);
  // A shared claim is divided equally among its pods.
  const placement::Requests& ofRunning(const CachedPod& pod);
  // Returns the pod's requests with the devices that it would be allocated on this feasible node.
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
  // Caches the allocator's results, which stay valid when a new snapshot of Packing invalidates all
  // scores.
  struct KnownNeeds {
    DeviceNeeds needs;
    std::vector<OnNode> nodes;  // Indexed by node.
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
