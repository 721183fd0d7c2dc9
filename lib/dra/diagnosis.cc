// The functions of allocator.h that explain a claim without allocating it.
#include <algorithm>

#include "dra/problem.h"
#include "dra/shares.h"

namespace stowage::dra {
namespace {

// The budget for compiling the selectors of one claim. If it runs out, errors in the remaining
// selectors are reported later, by allocate().
constexpr std::int64_t kStepsOfCompiling = kStepsOnNode;

std::string whyNotCompiled(const Inventory& inventory,
                           const std::vector<kubeapi::DeviceSelector>& selectors,
                           std::int64_t& steps) {
  for (std::size_t i = 0; i < selectors.size() && steps >= 0; ++i) {
    const auto& selector = inventory.state().selectors.compiled(selectors[i].expression, steps);
    if (!selector)
      return "selector #" + std::to_string(i) +
             ": CEL compile error: " + selector.error().message();
  }
  return {};
}

void countMatching(const NodeDevice& device, const kubeapi::DeviceSubRequest& request,
                   const NodeDevices& on_node, DeviceCounts& counts) {
  const Dialect& dialect = on_node.state.dialect;
  // A device that is too small even when it is free does not match.
  const auto share = shareOf(device.driver(), device.spec(), request, dialect);
  if (!share || !*share || !hasRoom(device.spec(), {}, **share)) return;
  ++counts.matching;
  const bool is_full = !device.hasCounters() || !hasRoom(device.spec(), device.consumed(), **share);
  if (!device.isToleratedBy(request)) {
    ++counts.tainted;
  } else if ((device.isHeld() && !request.admin_access) ||
             (is_full && consumes(request, dialect))) {
    ++counts.in_use;
  } else if (device.alphaField().empty() && on_node.supports(device)) {
    ++counts.free;
  }
}

std::string firstUnsupported(const Inventory& inventory, const ClaimToAllocate& claim,
                             std::int64_t& steps) {
  for (const auto& request : claim.spec->requests) {
    if (request.alternatives.empty()) return whyMalformed(Alternative{&claim, &request});
    for (const auto& spec : request.alternatives) {
      const Alternative alternative{&claim, &request, &spec};
      std::string why = whyMalformed(alternative);
      if (!why.empty()) return why;
      if (const auto* device_class = inventory.findClass(spec.device_class))
        why = whyNotCompiled(inventory, device_class->selectors, steps);
      if (!why.empty()) return "class " + spec.device_class.str() + ": " + why;
      why = whyNotCompiled(inventory, spec.selectors, steps);
      if (!why.empty()) return alternative.where() + ": " + why;
    }
  }
  return whyMalformed(claim);
}

}  // namespace

std::string whyUnsupported(const Inventory& inventory, const ClaimToAllocate& claim,
                           std::int64_t* spent) {
  std::int64_t steps = kStepsOfCompiling;
  std::string why = firstUnsupported(inventory, claim, steps);
  if (spent != nullptr) *spent += kStepsOfCompiling - steps;
  return why;
}

// Checks the whole pool, not only the allocated devices, because partitions of one GPU exclude each
// other.
bool competesWith(const Inventory& inventory, const kubeapi::Node& node,
                  const kubeapi::DeviceSubRequest& request, const kubeapi::Allocation& allocation,
                  std::int64_t& steps) {
  const auto* device_class = inventory.findClass(request.device_class);
  if (device_class == nullptr || request.admin_access) return false;
  NodeDevices on_node(inventory, node, {.steps = steps});
  const bool competes = std::ranges::any_of(on_node.devices, [&](const NodeDevice& device) {
    const auto is_of_pool = [&](const kubeapi::AllocatedDevice& held) {
      return device.pool->pool->key() == Pool::Key(held.id.driver, held.id.pool);
    };
    return std::ranges::any_of(allocation.devices, is_of_pool) &&
           on_node.match(device, *device_class, request) != Match::kNo;
  });
  steps = on_node.steps;
  return competes || steps < 0;
}

DeviceCounts countDevices(const Inventory& inventory, const kubeapi::Node& node,
                          const kubeapi::DeviceSubRequest& request) {
  NodeDevices on_node(inventory, node, {});
  DeviceCounts counts;
  for (const NodePool& pool : on_node.pools) {
    for (const Slice* slice : pool.view->slices) {
      for (const auto& device : slice->object->devices) {
        if (!on_node.isReachable(*slice->object, device)) continue;
        ++counts.reachable;
        if (pool.view->layout == nullptr) ++counts.in_unusable_pools;
      }
    }
  }
  const auto* device_class = inventory.findClass(request.device_class);
  if (device_class == nullptr) return counts;
  for (const NodeDevice& device : on_node.devices) {
    if (!on_node.isReachable(*device.listed->slice->object, device.spec())) continue;
    const Match match = on_node.match(device, *device_class, request);
    if (match == Match::kYes) {
      countMatching(device, request, on_node, counts);
    } else if (match != Match::kNo) {
      ++counts.selector_errors;
    }
  }
  return counts;
}

}  // namespace stowage::dra
