#include "simulation/apply/device_objects.h"

#include <memory>
#include <type_traits>
#include <utility>

#include "kubeapi/decode.h"
#include "simulation/read/object_kinds.h"

namespace stowage::simulation {
namespace {

template <typename T>
base::Status addDeviceObjectAs(const ManifestObject& object, scheduling::Scope scope,
                               const ClusterObjects& cluster, Workload& into) {
  const auto read = kubeapi::Decoder<T>().object(object.json);
  if (!read) return read.error();
  auto made = std::make_shared<T>(**read);
  kubeapi::ObjectMeta& meta = made->meta;
  meta.ns = scope == scheduling::Scope::kNamespaced ? object.ns : "";
  meta.uid = "new/" + object.title();
  const auto old = cluster.find<T>(meta.ns, meta.name);
  // Of two classes for one extended resource, the newer serves it.
  meta.creation_time = old != nullptr ? old->meta.creation_time : base::WallTime::max();
  if constexpr (std::is_same_v<T, kubeapi::ResourceClaim>) {
    if (old != nullptr) return {};
    made->allocation = nullptr;
    made->reserved_for.clear();
  }
  if constexpr (std::is_same_v<T, kubeapi::ResourceClaimTemplate>) {
    into.claim_templates.push_back(std::move(made));
  } else {
    into.objects.emplace_back(kubeapi::ObjectChange<T>{old, std::move(made)});
  }
  return {};
}

}  // namespace

base::Status addDeviceObject(const ManifestObject& object, const ClusterObjects& cluster,
                             Workload& into) {
  if (hasOldDeviceFields(object.text()))
    return base::invalid("this version cannot be simulated; write it as resource.k8s.io/v1");
  if (object.kind == kClaimTemplates.kind)
    return addDeviceObjectAs<kubeapi::ResourceClaimTemplate>(object, kClaimTemplates.scope, cluster,
                                                             into);
  base::Status status;
  scheduling::forEachWatchedResource(
      [&]<typename T>(const scheduling::WatchedResource<T>& resource) {
        if constexpr (scheduling::DeviceResource<T>) {
          if (object.kind == resource.kind)
            status = addDeviceObjectAs<T>(object, resource.scope, cluster, into);
        }
      });
  return status;
}

}  // namespace stowage::simulation
