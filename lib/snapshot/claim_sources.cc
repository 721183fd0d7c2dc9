#include "snapshot/claim_sources.h"

#include <algorithm>

#include "kubeapi/resources.h"
#include "scheduling/cache/pod_marks.h"

namespace stowage::snapshot {

std::vector<ClaimSource> claimSourcesOf(const kubeapi::Pod& pod, const ClusterObjects& objects) {
  std::vector<ClaimSource> sources;
  const auto add = [&](const kubeapi::PodResourceClaim* entry, const Symbol& name) {
    if (name.empty()) return;
    const auto claim = objects.find<kubeapi::ResourceClaim>(pod.meta.ns, name);
    sources.push_back({entry, name, claim, claim == nullptr ? nullptr : &claim->spec});
  };
  const auto& statuses = pod.status.resource_claims;
  for (const kubeapi::PodResourceClaim& entry : pod.spec.resource_claims) {
    const auto status = std::ranges::find(statuses, entry.name, &kubeapi::PodResourceClaim::name);
    if (!entry.claim_name.empty()) {
      add(&entry, entry.claim_name);
    } else if (status != statuses.end()) {
      add(&entry, status->claim_name);
    } else {
      const auto from =
          objects.find<kubeapi::ResourceClaimTemplate>(pod.meta.ns, entry.template_name);
      sources.push_back({&entry, {}, nullptr, from == nullptr ? nullptr : &from->spec});
    }
  }
  // A pending pod's extended resource claim is skipped: the next scheduling attempt replaces it.
  if (!pod.spec.node_name.empty()) add(nullptr, pod.status.extended_resource_claim);
  return sources;
}

bool asksForDevices(const kubeapi::Pod& pod, const ClusterObjects& objects) {
  const auto is_served = [&](const auto& amount) {
    return amount.first.view().starts_with(kubeapi::kDeviceClassPrefix) ||
           std::ranges::count(objects.all<kubeapi::DeviceClass>(), amount.first,
                              &kubeapi::DeviceClass::extended_resource_name) > 0;
  };
  return scheduling::hasResourceClaims(pod) ||
         std::ranges::any_of(kubeapi::podRequests(pod, kubeapi::RequestSource::kSpec).amounts,
                             is_served);
}

void dropResourceClaims(kubeapi::Pod& pod) {
  pod.spec.has_resource_claims = false;
  pod.spec.resource_claims.clear();
}

}  // namespace stowage::snapshot
