// NodeDevices: the devices of one node in the order in which they are tried, and what one search
// has taken of them. It lives for one call, during which the inventory must not change.
#pragma once

#include "dra/allocator.h"
#include "dra/state.h"

namespace stowage::dra {

struct NodePool {
  const Pool* pool = nullptr;
  const PoolView* view = nullptr;
  std::vector<Quantity> counters = {};  // The free amount of each counter.
  bool overdrawn = false;  // A counter is negative, so no device with counters is available.
};

struct NodeDevice {
  const PoolDevice* listed = nullptr;
  NodePool* pool = nullptr;
  const Holders* holders = nullptr;
  bool shared = false;
  // How often the current search has picked the device.
  std::size_t taken = 0;
  std::size_t blocked = 0;                      // The number of picks that exclude other claims.
  const ClaimToAllocate* last_claim = nullptr;  // The last claim that picked the whole device.
  // The capacity used by this search and by existing allocations. Valid while `taken` is above 0.
  kubeapi::ResourceList consumed_now = {};

  [[nodiscard]] const kubeapi::Device& spec() const { return *listed->spec; }
  [[nodiscard]] const Symbol& driver() const { return pool->pool->key().first; }
  // Returns the unsupported field that keeps Stowage from allocating the device, if there is one.
  [[nodiscard]] const Symbol& alphaField() const;
  // Whether existing allocations block the device. Shares block it too if the driver no longer
  // allows sharing.
  [[nodiscard]] bool isHeld() const { return shared ? holders->whole > 0 : holders->any(); }
  [[nodiscard]] const kubeapi::ResourceList& consumed() const {
    return taken > 0 ? consumed_now : holders->consumed;
  }
  // Whether a pick consumes counters. A shared device consumes them only for its first share.
  [[nodiscard]] bool mustDraw() const { return !shared || holders->shares + taken == 0; }
  [[nodiscard]] bool hasCounters() const;
  [[nodiscard]] bool isToleratedBy(const kubeapi::DeviceSubRequest& request) const;
  void take(const kubeapi::ResourceList& share);
  void giveBack(const kubeapi::ResourceList& share);
};

struct NodeDevices {
  NodeDevices(const Inventory& inventory, const kubeapi::Node& of_node,
              const AllocateOptions& options);
  NodeDevices(const NodeDevices&) = delete;
  NodeDevices& operator=(const NodeDevices&) = delete;

  // Whether the node can access the device. With per-device node selection, this differs within a
  // slice.
  [[nodiscard]] bool isReachable(const kubeapi::ResourceSlice& slice,
                                 const kubeapi::Device& device) const;
  // Whether the node declares the features that the device needs.
  [[nodiscard]] bool supports(const NodeDevice& device) const;
  // Evaluates the selectors of the class and of the request on the device.
  Match match(const NodeDevice& device, const kubeapi::DeviceClass& device_class,
              const kubeapi::DeviceSubRequest& request);
  // Returns the first error, such as "selector #1: ...", or an empty string if there is none.
  std::string selectorError(const NodeDevice& device,
                            const std::vector<kubeapi::DeviceSelector>& selectors);

  Inventory::State& state;
  const kubeapi::Node& node;
  std::int64_t steps;  // The remaining work budget. If it is negative, all results are invalid.
  std::vector<NodePool> pools;  // Includes incomplete and invalid pools.
  std::vector<NodeDevice> devices;
};

}  // namespace stowage::dra
