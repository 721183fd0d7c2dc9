// NodeDevices: the devices of one node in the order in which they are tried, and what one search
// has taken of them. It lives for one call, during which the inventory must not change.
#pragma once

#include "dra/allocator.h"
#include "dra/state.h"

namespace stowage::dra {

struct NodePool {
  const Pool* pool = nullptr;
  const PoolView* view = nullptr;
  std::vector<Quantity> counters = {};  // what is free
  bool overdrawn = false;               // then no device with counters is available
};

struct NodeDevice {
  const PoolDevice* listed = nullptr;
  NodePool* pool = nullptr;
  const Holders* holders = nullptr;
  bool shared = false;
  // By this search.
  std::size_t taken = 0;
  std::size_t blocked = 0;                      // times taken in a way that keeps other claims out
  const ClaimToAllocate* last_claim = nullptr;  // that took it whole
  kubeapi::ResourceList consumed_now = {};      // with that of the holders, while it is taken

  [[nodiscard]] const kubeapi::Device& spec() const { return *listed->spec; }
  [[nodiscard]] const Symbol& driver() const { return pool->pool->key().first; }
  // Returns the unsupported field that keeps Stowage from allocating the device, if there is one.
  [[nodiscard]] const Symbol& alphaField() const;
  // Shares of a device that its driver has stopped sharing hold it, too.
  [[nodiscard]] bool isHeld() const { return shared ? holders->whole > 0 : holders->any(); }
  [[nodiscard]] const kubeapi::ResourceList& consumed() const {
    return taken > 0 ? consumed_now : holders->consumed;
  }
  // A shared device consumes its counters once.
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

  // A slice that reaches the node can list devices that do not.
  [[nodiscard]] bool isReachable(const kubeapi::ResourceSlice& slice,
                                 const kubeapi::Device& device) const;
  // Whether the node declares the features that the device needs.
  [[nodiscard]] bool supports(const NodeDevice& device) const;
  // By the selectors of the class and of the request.
  Match match(const NodeDevice& device, const kubeapi::DeviceClass& device_class,
              const kubeapi::DeviceSubRequest& request);
  // "selector #1...", or empty if the selectors give a result.
  std::string selectorError(const NodeDevice& device,
                            const std::vector<kubeapi::DeviceSelector>& selectors);

  Inventory::State& state;
  const kubeapi::Node& node;
  std::int64_t steps;           // negative: they ran out, and no result counts
  std::vector<NodePool> pools;  // also incomplete and invalid ones
  std::vector<NodeDevice> devices;
};

}  // namespace stowage::dra
