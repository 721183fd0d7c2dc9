#include "input/manifests/pod_groups.h"

#include <memory>
#include <type_traits>
#include <utility>

#include "kubeapi/decode.h"

namespace stowage::input {
namespace {

template <typename T>
base::Status addPodGroupAs(const ManifestObject& object, const Admission& admission,
                           Workload& into) {
  const auto read = kubeapi::Decoder<T>().object(object.json);
  if (!read) return read.error();
  auto group = std::make_shared<T>(**read);
  group->meta.ns = object.ns;
  group->meta.uid = "new/" + object.title();
  if (std::is_same_v<T, kubeapi::PodGroup> && !group->priority) {
    // A PodGroup gets its priority by the same rules as a pod, so admit a dummy pod to find it.
    kubeapi::Pod pod;
    admission.admit(pod, object.fields()["spec"]);
    group->priority = pod.spec.priority;
  }
  into.objects.emplace_back(kubeapi::ObjectChange<T>{nullptr, std::move(group)});
  return {};
}

}  // namespace

base::Status addPodGroup(const ManifestObject& object, const Admission& admission, Workload& into) {
  base::Status status;
  scheduling::forEachWatchedResource(
      [&]<typename T>(const scheduling::WatchedResource<T>& resource) {
        if constexpr (std::is_base_of_v<kubeapi::PodGroup, T>) {
          if (object.group() == resource.group) status = addPodGroupAs<T>(object, admission, into);
        }
      });
  return status;
}

}  // namespace stowage::input
