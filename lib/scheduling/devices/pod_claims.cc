#include "scheduling/devices/pod_claims.h"

#include <fmt/format.h>

#include <algorithm>

namespace stowage::scheduling {
namespace {

std::string whyClaimMissing(const DeviceState& devices, const kubeapi::Pod& pod,
                            const ClaimKey& key, bool generated) {
  const kubeapi::ResourceClaimPtr& claim = devices.claim(key).object;
  if (claim == nullptr)
    return fmt::format(R"(could not find ResourceClaim "{}/{}")", key.ns.view(), key.name.view());
  if (claim->meta.deletion_time)
    return fmt::format(R"(resourceclaim "{}" is being deleted)", key.name.view());
  if (!generated || controllerUidOf(*claim) == pod.meta.uid) return {};
  return fmt::format("ResourceClaim {} was not created for Pod {} (Pod is not owner)",
                     kubeapi::objectKey(claim->meta), kubeapi::objectKey(pod.meta));
}

std::string whyRequestUnusable(const dra::Inventory& inventory,
                               const kubeapi::ResourceClaim& claim) {
  for (const kubeapi::DeviceRequest& request : claim.spec.requests) {
    if (request.alternatives.empty())
      return fmt::format("resource claim {}, request {}: unknown request type",
                         kubeapi::objectKey(claim.meta), request.name.view());
    for (const kubeapi::DeviceSubRequest& each : request.alternatives) {
      if (inventory.findClass(each.device_class) != nullptr) continue;
      return fmt::format("request {}{}: device class {} does not exist", request.name.view(),
                         request.first_available ? "/" + each.name.str() : "",
                         each.device_class.view());
    }
  }
  return {};
}

}  // namespace

PodClaims claimsOf(const DeviceState& devices, const kubeapi::Pod& pod) {
  PodClaims claims;
  if (pod.spec.resource_claims.size() > kMaxPodClaims) return claims;
  for (const kubeapi::PodResourceClaim& entry : pod.spec.resource_claims) {
    ClaimKey key{pod.meta.ns, entry.claim_name};
    const bool generated = key.name.empty();
    if (generated) {
      const auto& statuses = pod.status.resource_claims;
      const auto status = std::ranges::find(statuses, entry.name, &kubeapi::PodResourceClaim::name);
      if (status != statuses.end()) {
        key.name = status->claim_name;
      } else if (claims.missing.empty()) {
        claims.missing =
            fmt::format(R"(pod "{}": ResourceClaim not created yet)", kubeapi::objectKey(pod.meta));
      }
    }
    if (key.name.empty() || std::ranges::count(claims.keys, key) > 0) continue;
    if (claims.missing.empty()) claims.missing = whyClaimMissing(devices, pod, key, generated);
    claims.keys.push_back(std::move(key));
  }
  return claims;
}

std::string whyClaimsUnusable(const DeviceState& devices, const kubeapi::Pod& pod,
                              const PodClaims& claims) {
  if (!claims.missing.empty()) return claims.missing;
  for (const ClaimKey& key : claims.keys) {
    const CachedClaim& claim = devices.claim(key);
    if (claim.object->reserved_for.size() >= kMaxClaimConsumers &&
        !isReservedFor(*claim.object, pod.meta.uid))
      return "resourceclaim in use";
    if (claim.allocation() != nullptr) continue;
    if (auto why = whyRequestUnusable(devices.inventory(), *claim.object); !why.empty()) return why;
  }
  return {};
}

}  // namespace stowage::scheduling
