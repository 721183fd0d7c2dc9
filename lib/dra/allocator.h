// allocate() chooses the devices for the claims of one pod on one node. It takes the same devices
// as kube-scheduler, and changes nothing. Source: k8s.io/dynamic-resource-allocation/structured,
// v0.38.0-rc.0.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "dra/inventory.h"
#include "kubeapi/node.h"

namespace stowage::dra {

struct ClaimToAllocate {
  const kubeapi::DeviceClaim* spec = nullptr;
  std::string name = {};  // "namespace/name", for errors
};

// The work budget for one node, in steps of the search and of CEL selectors. It lasts for a few
// milliseconds.
inline constexpr std::int64_t kStepsOnNode = 200'000;

struct AllocateOptions {
  std::int64_t steps = kStepsOnNode;
  bool verdict_only = false;  // leaves `allocations` empty
  // Of the shared devices of a pool, those with the least free capacity are tried first.
  bool fullest_first = false;
  bool as_if_unused = false;  // Treats all devices as unallocated.
};

struct AllocateResult {
  enum class Outcome : std::uint8_t {
    kAllocated,
    kNoDevices,
    kInvalidPools,  // Like kNoDevices, but one of the node's pools is also invalid.
    kError,
    kOutOfSteps,
  };
  Outcome outcome = Outcome::kNoDevices;
  // One allocation for each claim, without a timestamp. Shared devices get an empty share ID.
  std::vector<kubeapi::Allocation> allocations;
  std::string error;       // Set for kError.
  std::int64_t steps = 0;  // The steps used, which may exceed the budget.
  // With kError: a request for all devices found an incomplete or invalid pool.
  bool unusable_pool = false;
  // New selector results were cached, so a retry gets further with the same budget.
  bool learned = false;
};

AllocateResult allocate(const Inventory& inventory, const kubeapi::Node& node,
                        std::span<const ClaimToAllocate> claims,
                        const AllocateOptions& options = {});

// Describes what Stowage does not support in the claim or its classes, such as a CEL function.
// Returns an empty string if everything is supported. Adds the steps used to `spent`.
std::string whyUnsupported(const Inventory& inventory, const ClaimToAllocate& claim,
                           std::int64_t* spent = nullptr);

// Whether the request may select a device, free or not, in a pool that the allocation uses on this
// node. Subtracts its work from `steps`, and returns true if they run out.
bool competesWith(const Inventory& inventory, const kubeapi::Node& node,
                  const kubeapi::DeviceSubRequest& request, const kubeapi::Allocation& allocation,
                  std::int64_t& steps);

// The devices of a node for one request, without the constraints of its claim. Each matching device
// is in at most one of the last three counts.
struct DeviceCounts {
  std::size_t reachable = 0;          // Devices of any class that the node can access.
  std::size_t in_unusable_pools = 0;  // Reachable devices in incomplete or invalid pools.
  std::size_t selector_errors = 0;
  std::size_t matching = 0;
  std::size_t tainted = 0;
  std::size_t in_use = 0;  // Devices that are allocated, or lack free capacity or counters.
  std::size_t free = 0;
};
DeviceCounts countDevices(const Inventory& inventory, const kubeapi::Node& node,
                          const kubeapi::DeviceSubRequest& request);

}  // namespace stowage::dra
