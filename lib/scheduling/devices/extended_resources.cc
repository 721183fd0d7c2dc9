#include "scheduling/devices/extended_resources.h"

#include <fmt/format.h>

#include <algorithm>

#include "placement/selection/text_hash.h"

namespace stowage::scheduling {
namespace {

struct ContainerDevices {
  Symbol container;
  Symbol request;  // The request's name, in kube-scheduler's format.
  std::int64_t count = 0;
  bool ends = false;  // True for an init container that is not a sidecar.
};

std::vector<ContainerDevices> containersAsking(const kubeapi::Pod& pod, const Symbol& resource) {
  std::vector<ContainerDevices> asking;
  const std::size_t inits = pod.spec.init_containers.size();
  for (std::size_t i = 0; i < inits + pod.spec.containers.size(); ++i) {
    const auto& container =
        i < inits ? pod.spec.init_containers[i] : pod.spec.containers[i - inits];
    const auto at = std::ranges::find(container.requests, resource,
                                      [](const auto& each) { return each.first; });
    if (at == container.requests.end() || at->second.value() <= 0) continue;
    asking.push_back({container.name,
                      fmt::format("container-{}-request-{}", i, at - container.requests.begin()),
                      at->second.value(), i < inits && !container.restart_always});
  }
  return asking;
}

}  // namespace

ExtendedRequests extendedRequestsOf(const kubeapi::Pod& pod, const Symbol& resource,
                                    const kubeapi::DeviceClass& device_class) {
  ExtendedRequests result{resource, {}, {}};
  const auto request = [&](const ContainerDevices& each) {
    kubeapi::DeviceSubRequest exactly;
    exactly.device_class = device_class.meta.name;
    exactly.count = each.count;
    exactly.capacity = device_class.extended_resource_capacity;
    result.requests.push_back({each.request, {std::move(exactly)}});
  };
  const std::vector<ContainerDevices> asking = containersAsking(pod, resource);
  for (const ContainerDevices& each : asking) {
    if (each.ends) continue;
    request(each);
    result.mappings.push_back({each.container, resource, each.request});
  }
  // Init containers borrow the devices of later containers, and share one request for the rest.
  ContainerDevices rest;
  for (auto each = asking.begin(); each != asking.end(); ++each) {
    if (!each->ends) continue;
    std::int64_t lacking = each->count;
    for (auto later = each; later != asking.end() && lacking > 0; ++later) {
      if (later->ends) continue;
      lacking -= later->count;
      result.mappings.push_back({each->container, resource, later->request});
    }
    if (lacking > 0) result.mappings.push_back({each->container, resource, {}});
    if (lacking > rest.count) rest = {each->container, each->request, lacking};
  }
  if (rest.count > 0) request(rest);
  for (kubeapi::ExtendedResourceMapping& mapping : result.mappings) {
    if (mapping.request.empty()) mapping.request = rest.request;
  }
  return result;
}

bool isServedByClaim(const Symbol& resource, const kubeapi::Node& node) {
  const kubeapi::Quantity* offered = kubeapi::findResource(node.allocatable, resource);
  return offered == nullptr || offered->value() <= 0;
}

kubeapi::DeviceClaim extendedClaimOn(std::span<const ExtendedRequests> resources,
                                     const kubeapi::Node& node) {
  kubeapi::DeviceClaim claim;
  for (const ExtendedRequests& each : resources) {
    if (isServedByClaim(each.resource, node))
      claim.requests.insert(claim.requests.end(), each.requests.begin(), each.requests.end());
  }
  std::ranges::sort(claim.requests, {}, [](const auto& each) { return each.name.view(); });
  return claim;
}

ClaimKey extendedClaimKey(const kubeapi::Pod& pod) {
  // Leaves space for the suffix, because a name has at most 253 characters.
  constexpr std::size_t kLongestPrefix = 200;
  std::string_view prefix = pod.meta.name.view().substr(0, kLongestPrefix);
  if (prefix.ends_with('.')) prefix.remove_suffix(1);
  const auto suffix = static_cast<std::uint32_t>(placement::hashOfText(pod.meta.uid.view()));
  return {pod.meta.ns, fmt::format("{}-extended-resources-{:08x}", prefix, suffix)};
}

}  // namespace stowage::scheduling
