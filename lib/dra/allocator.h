// allocate(): the devices that the claims of one pod get on one node. It takes the same devices as
// kube-scheduler, and changes nothing. Source: k8s.io/dynamic-resource-allocation/structured,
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

// Steps of the search and of selectors on one node: some milliseconds.
inline constexpr std::int64_t kStepsOnNode = 200'000;

struct AllocateOptions {
  std::int64_t steps = kStepsOnNode;
  bool verdict_only = false;  // leaves `allocations` empty
  // Of the shared devices of a pool, those with the least free capacity are tried first.
  bool fullest_first = false;
  bool as_if_unused = false;  // no device is held
};

struct AllocateResult {
  enum class Outcome : std::uint8_t {
    kAllocated,
    kNoDevices,
    kInvalidPools,  // the same, and a pool of the node is invalid
    kError,
    kOutOfSteps,
  };
  Outcome outcome = Outcome::kNoDevices;
  // One for each claim, without a time. The ID of a share is present but empty.
  std::vector<kubeapi::Allocation> allocations;
  std::string error;           // kError
  std::int64_t steps = 0;      // that it took, which may be more than it was given
  bool unusable_pool = false;  // kError: a request for all devices meets such a pool
  bool learned = false;        // results of selectors were kept, so the next search gets further
};

AllocateResult allocate(const Inventory& inventory, const kubeapi::Node& node,
                        std::span<const ClaimToAllocate> claims,
                        const AllocateOptions& options = {});

// What Stowage cannot honour in the claim or in its classes, such as a CEL function. Empty:
// nothing. It adds what it took to `spent`.
std::string whyUnsupported(const Inventory& inventory, const ClaimToAllocate& claim,
                           std::int64_t* spent = nullptr);

// Whether the request may select a device in one of the pools that the allocation uses on this
// node, in use or not. It lowers `steps`, and says yes if they run out.
bool competesWith(const Inventory& inventory, const kubeapi::Node& node,
                  const kubeapi::DeviceSubRequest& request, const kubeapi::Allocation& allocation,
                  std::int64_t& steps);

// The devices of a node for one request, without the constraints of its claim. Each matching device
// is in at most one of the last three counts.
struct DeviceCounts {
  std::size_t reachable = 0;          // from the node, of any class
  std::size_t in_unusable_pools = 0;  // incomplete or invalid
  std::size_t selector_errors = 0;
  std::size_t matching = 0;
  std::size_t tainted = 0;
  std::size_t in_use = 0;  // or without enough free capacity or counters
  std::size_t free = 0;
};
DeviceCounts countDevices(const Inventory& inventory, const kubeapi::Node& node,
                          const kubeapi::DeviceSubRequest& request);

}  // namespace stowage::dra
