#include "input/manifests/device_objects.h"

#include <fmt/format.h>

#include <memory>
#include <type_traits>
#include <utility>

#include "input/read/object_kinds.h"
#include "kubeapi/decode.h"

namespace stowage::input {
namespace {

template <typename T>
base::Status addDeviceObjectAs(const ManifestObject& object, scheduling::Scope scope,
                               const snapshot::ClusterObjects& cluster, Workload& into) {
  const auto read = kubeapi::Decoder<T>().object(object.json);
  if (!read) return read.error();
  auto made = std::make_shared<T>(**read);
  kubeapi::ObjectMeta& meta = made->meta;
  meta.ns = scope == scheduling::Scope::kNamespaced ? object.ns : "";
  meta.uid = "new/" + object.title();
  const auto old = cluster.find<T>(meta.ns, meta.name);
  // The creation time matters because the newest DeviceClass for an extended resource serves it.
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

// Rejects two mistakes that the API server refuses but the simulation would accept: a misplaced
// deviceClassName, and adminAccess in a namespace that does not allow it.
base::Status checkDeviceRequests(const ManifestObject& object,
                                 const snapshot::ClusterObjects& cluster) {
  const JsonField spec = object.fields()["spec"];
  const JsonField claim = object.kind == snapshot::kClaimTemplates.kind ? spec["spec"] : spec;
  const bool flat = object.api_version.ends_with("/v1beta1");
  const auto ns = cluster.find<kubeapi::Namespace>({}, object.ns);
  for (const JsonField& request : claim["devices"]["requests"].items()) {
    if (!flat && request["deviceClassName"].given())
      return base::invalid(fmt::format("request {}: in {}, deviceClassName belongs under exactly",
                                       request["name"].text(), object.api_version));
    if (ns == nullptr || !(flat ? request : request["exactly"])["adminAccess"].isTrue()) continue;
    constexpr const char* kLabel = "resource.kubernetes.io/admin-access";
    if (const Symbol* allowed = ns->meta.labels.find(kLabel);
        allowed == nullptr || allowed->view() != "true")
      return base::invalid(fmt::format("adminAccess needs the label {}=true on the namespace {}",
                                       kLabel, object.ns));
  }
  return {};
}

// NVIDIA's controller creates this template for the pods of a ComputeDomain.
base::Status addChannelTemplate(ManifestObject domain, const snapshot::ClusterObjects& cluster,
                                Workload& into) {
  const JsonField name = domain.fields()["spec"]["channel"]["resourceClaimTemplate"]["name"];
  if (name.text().empty()) return {};
  domain.json =
      fmt::format(R"({{"metadata":{{"name":{}}},"spec":{{"spec":{}}}}})", name.json(),
                  R"({"devices":{"requests":[{"name":"channel","exactly":)"
                  R"({"deviceClassName":"compute-domain-default-channel.nvidia.com"}}]}})");
  return addDeviceObjectAs<kubeapi::ResourceClaimTemplate>(domain, snapshot::kClaimTemplates.scope,
                                                           cluster, into);
}

}  // namespace

base::Status addDeviceObject(const ManifestObject& object, const snapshot::ClusterObjects& cluster,
                             Workload& into) {
  if (object.kind == "ComputeDomain" && object.group() == "resource.nvidia.com")
    return addChannelTemplate(object, cluster, into);
  if (object.group() != snapshot::kClaimTemplates.group) return {};
  if (hasOldDeviceFields(object.text()))
    return base::invalid("this version cannot be simulated; write it as resource.k8s.io/v1");
  if (base::Status valid = checkDeviceRequests(object, cluster); !valid.ok()) return valid;
  if (object.kind == snapshot::kClaimTemplates.kind)
    return addDeviceObjectAs<kubeapi::ResourceClaimTemplate>(
        object, snapshot::kClaimTemplates.scope, cluster, into);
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

}  // namespace stowage::input
