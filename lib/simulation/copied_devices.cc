#include "simulation/copied_devices.h"

#include <memory>
#include <utility>

#include "base/text.h"
#include "snapshot/claim_sources.h"

namespace stowage::simulation {

std::vector<scheduling::ResourceChange> copiedDevices(const snapshot::ClusterObjects& objects,
                                                      const Symbol& example, const Symbol& node,
                                                      const std::vector<kubeapi::PodPtr>& pods) {
  const auto rename = [&](Symbol& name) { name = name.str() + "-" + node.str(); };
  std::vector<scheduling::ResourceChange> changes;
  for (const auto& slice : objects.all<kubeapi::ResourceSlice>()) {
    if (slice->nodes.name != example) continue;
    auto copy = std::make_shared<kubeapi::ResourceSlice>(*slice);
    for (Symbol* name : {&copy->meta.name, &copy->meta.uid, &copy->pool}) rename(*name);
    copy->nodes.name = node;
    for (kubeapi::Device& device : copy->devices) {
      // A selector for one specific device must not match its copy.
      for (kubeapi::DeviceAttribute& each : device.attributes) {
        if (each.text == example || base::lowerCase(each.name.view()).ends_with("uuid"))
          rename(each.text);
      }
    }
    changes.emplace_back(kubeapi::ObjectChange<kubeapi::ResourceSlice>{nullptr, std::move(copy)});
  }
  for (const kubeapi::PodPtr& pod : pods) {
    for (const snapshot::ClaimSource& source : snapshot::claimSourcesOf(*pod, objects)) {
      if (source.claim == nullptr || source.claim->allocation == nullptr) continue;
      auto held = std::make_shared<kubeapi::Allocation>(*source.claim->allocation);
      for (kubeapi::AllocatedDevice& device : held->devices) rename(device.id.pool);
      auto copy = std::make_shared<kubeapi::ResourceClaim>();
      copy->meta.ns = pod->meta.ns;
      copy->meta.name = source.name;
      rename(copy->meta.name);
      copy->allocation = std::move(held);
      changes.emplace_back(kubeapi::ObjectChange<kubeapi::ResourceClaim>{nullptr, std::move(copy)});
    }
  }
  return changes;
}

}  // namespace stowage::simulation
