#include "scheduling/devices/device_needs.h"

#include <algorithm>

#include "scheduling/devices/pod_claims.h"
#include "scheduling/hashing.h"

namespace stowage::scheduling {
namespace {

// While the DRA objects cannot be read, extended resources are left to device plugins.
const kubeapi::DeviceClass* servingClass(const DeviceState& devices, const Symbol& resource) {
  return devices.outage().empty() ? devices.inventory().classServing(resource) : nullptr;
}

void addRequests(HashBuilder& hash, const std::vector<kubeapi::DeviceRequest>& requests) {
  for (const kubeapi::DeviceRequest& request : requests) {
    hash.add(request.name);
    for (const kubeapi::DeviceSubRequest& each : request.alternatives) {
      hash.add(each.device_class);
      hash.add(static_cast<std::uint64_t>(each.count));
      for (const auto& selector : each.selectors) hash.add(selector.expression);
      for (const auto& [name, amount] : each.capacity)
        hash.add(static_cast<std::uint64_t>(amount.milliValue()));
    }
  }
}

void addTerms(HashBuilder& hash, const kubeapi::NodeSelector& selector) {
  for (const kubeapi::NodeSelectorTerm& term : selector.terms) {
    for (const auto* list : {&term.match_fields, &term.match_expressions}) {
      if (!list->empty() && !list->front().values.empty()) hash.add(list->front().values.front());
    }
  }
}

dra::AllocateResult allocateAny(const DeviceState& devices, const kubeapi::Node& node,
                                std::span<const dra::ClaimToAllocate> claims,
                                const dra::AllocateOptions& options) {
  dra::AllocateResult result;
  result.outcome = dra::AllocateResult::Outcome::kAllocated;
  if (!claims.empty()) result = dra::allocate(devices.inventory(), node, claims, options);
  devices.steps().spend(result.steps);
  return result;
}

// Handles the extended resource claim of an earlier attempt. An allocated claim is reused, because
// a member of a gang that has started must not lose its devices.
void addEarlierClaim(DeviceNeeds& needs, const kubeapi::ResourceClaim& claim) {
  const kubeapi::AllocationPtr& allocation = claim.allocation;
  if (allocation == nullptr || !allocation->node_selector || claim.meta.deletion_time ||
      claim.meta.finalizers.empty()) {
    needs.leftover = true;
    return;
  }
  needs.allocated.push_back(*allocation->node_selector);
  needs.allocated_features |= featuresRequiredBy(*allocation);
  for (ExtendedRequests& each : needs.extended) each.requests.clear();
}

}  // namespace

kubeapi::FeatureSet featuresRequiredBy(const kubeapi::Allocation& allocation) {
  const auto skips = [](const auto& device) { return !device.skip_node_operations.empty(); };
  return std::ranges::any_of(allocation.devices, skips) ? kubeapi::kDraOptionalNodeOperations : 0;
}

bool restrictsNodes(const kubeapi::Allocation& allocation) {
  return allocation.node_selector || featuresRequiredBy(allocation) != 0;
}

bool DeviceNeeds::isExtended(const Symbol& resource) const {
  return std::ranges::count(extended, resource, &ExtendedRequests::resource) > 0;
}

bool needsDevices(const DeviceState& devices, const kubeapi::Pod& pod,
                  const kubeapi::ResourceAmounts& amounts) {
  return !pod.spec.resource_claims.empty() || std::ranges::any_of(amounts, [&](const auto& amount) {
    return servingClass(devices, amount.first) != nullptr;
  });
}

DeviceNeeds deviceNeedsOf(const DeviceState& devices, const kubeapi::Pod& pod,
                          const kubeapi::ResourceAmounts& amounts) {
  DeviceNeeds needs;
  for (const auto& [resource, amount] : amounts) {
    if (const kubeapi::DeviceClass* serving = servingClass(devices, resource))
      needs.extended.push_back(extendedRequestsOf(pod, resource, *serving));
  }
  if (const auto earlier = devices.extendedClaimOf(pod); earlier && !needs.extended.empty())
    addEarlierClaim(needs, *earlier);
  const PodClaims claims = claimsOf(devices, pod);
  needs.unusable = !whyClaimsUnusable(devices, pod, claims).empty();
  if (needs.unusable) return needs;
  for (const ClaimKey& key : claims.keys) {
    const CachedClaim& claim = devices.claim(key);
    const kubeapi::DeviceClaim& spec = claim.object->spec;
    if (const kubeapi::AllocationPtr& allocation = claim.allocation()) {
      if (const auto& selector = allocation->node_selector) needs.allocated.push_back(*selector);
      needs.allocated_features |= featuresRequiredBy(*allocation);
      needs.allocated_preference += preferenceOf(spec, *allocation);
    } else {
      needs.unallocated.push_back({spec.requests, spec.constraints, {}});
    }
  }
  return needs;
}

std::size_t hashOf(const DeviceNeeds& needs) {
  HashBuilder hash;
  for (const kubeapi::DeviceClaim& claim : needs.unallocated) addRequests(hash, claim.requests);
  for (const ExtendedRequests& each : needs.extended) addRequests(hash, each.requests);
  for (const kubeapi::NodeSelector& selector : needs.allocated) addTerms(hash, selector);
  return hash.value();
}

dra::AllocateResult allocateOn(const DeviceState& devices, const DeviceNeeds& needs,
                               const kubeapi::Node& node, dra::AllocateOptions options) {
  std::vector<dra::ClaimToAllocate> claims;
  claims.reserve(needs.unallocated.size() + 1);
  for (const kubeapi::DeviceClaim& claim : needs.unallocated) claims.push_back({&claim});
  const kubeapi::DeviceClaim extended = extendedClaimOn(needs.extended, node);
  if (!extended.requests.empty()) claims.push_back({&extended});
  options.fullest_first = needs.fullest_first;
  return allocateAny(devices, node, claims, options);
}

std::vector<kubeapi::Allocation> allocationsForScore(const DeviceState& devices,
                                                     const DeviceNeeds& needs,
                                                     const kubeapi::Node& node) {
  if (!devices.steps().allowsScores()) return {};
  return allocateOn(devices, needs, node).allocations;
}

PodAllocation allocateForPod(const DeviceState& devices, const kubeapi::Pod& pod,
                             const DeviceNeeds& needs, const kubeapi::Node& node) {
  PodAllocation made;
  const PodClaims of_pod = claimsOf(devices, pod);
  if (!of_pod.missing.empty()) return made;
  std::vector<dra::ClaimToAllocate> claims;
  for (const ClaimKey& key : of_pod.keys) {
    const CachedClaim& claim = devices.claim(key);
    if (const kubeapi::AllocationPtr& allocation = claim.allocation()) {
      const auto& selector = allocation->node_selector;
      if (selector && !kubeapi::matches(*selector, node.meta.labels, node.meta.name)) return made;
      if ((featuresRequiredBy(*allocation) & ~kubeapi::declaredFeatures(node.declared_features)) !=
          0)
        return made;
      continue;
    }
    claims.push_back({&claim.object->spec, kubeapi::objectKey(claim.object->meta)});
    made.claims.push_back(key);
  }
  made.extended = extendedClaimOn(needs.extended, node);
  if (!made.extended.requests.empty()) {
    claims.push_back({&made.extended, pod.meta.ns.str() + "/<extended-resources>"});
    made.claims.push_back(extendedClaimKey(pod));
  }
  made.result = allocateAny(devices, node, claims, {.fullest_first = needs.fullest_first});
  return made;
}

std::int64_t entriesSkipped(const kubeapi::DeviceRequest& request,
                            const kubeapi::Allocation& allocation) {
  if (!request.first_available) return 0;
  const auto taken = std::ranges::find_if(request.alternatives, [&](const auto& each) {
    const Symbol name = request.name.str() + "/" + each.name.str();
    return std::ranges::count(allocation.devices, name, &kubeapi::AllocatedDevice::request) > 0;
  });
  return taken - request.alternatives.begin();
}

std::int64_t preferenceOf(const kubeapi::DeviceClaim& claim,
                          const kubeapi::Allocation& allocation) {
  constexpr std::int64_t kMaxAlternatives = 8;
  std::int64_t sum = 0;
  for (const kubeapi::DeviceRequest& request : claim.requests) {
    if (request.first_available)
      sum += std::max<std::int64_t>(kMaxAlternatives - entriesSkipped(request, allocation), 0);
  }
  return sum;
}

}  // namespace stowage::scheduling
