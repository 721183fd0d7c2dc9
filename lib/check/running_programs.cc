#include "check/running_programs.h"

#include <algorithm>

#include "kubeapi/owners.h"
#include "snapshot/pod_moves.h"

namespace stowage::check {
namespace {

bool runsProgram(const kubeapi::Pod& pod, std::string_view program) {
  const auto contains_it = [&](const kubeapi::Container& container) {
    return isImageOf(container.image, program);
  };
  return std::ranges::any_of(pod.spec.containers, contains_it) && snapshot::isActive(pod) &&
         !kubeapi::isControlledBy(pod.meta, "Job");
}

}  // namespace

// Mirrors change the registry, vendors add a prefix, and some builds add their architecture.
bool isImageOf(std::string_view image, std::string_view program) {
  std::string_view name = image.substr(0, image.find('@'));
  name = name.substr(0, name.find(':', name.rfind('/') + 1));
  for (const std::string_view architecture : {"-amd64", "-arm64", "-s390x", "-ppc64le"}) {
    if (name.ends_with(architecture)) name.remove_suffix(architecture.size());
  }
  const bool allows_prefix = !program.starts_with('/');
  if (!allows_prefix) program.remove_prefix(1);
  if (!name.ends_with(program)) return false;
  name.remove_suffix(program.size());
  return name.empty() || name.ends_with('/') || (allows_prefix && name.ends_with('-'));
}

std::string_view stowageComponentOf(const kubeapi::Pod& pod) {
  const auto label = [&](const char* key) {
    const base::Symbol* value = pod.meta.labels.find(key);
    return value == nullptr ? std::string_view() : value->view();
  };
  if (label("app.kubernetes.io/part-of") != "stowage") return {};
  const std::string_view component = label("app.kubernetes.io/component");
  return component == "scheduler" || component == "operator" ? component : std::string_view();
}

kubeapi::PodPtr podRunning(std::string_view program, const snapshot::ClusterObjects& objects) {
  const auto& pods = objects.all<kubeapi::Pod>();
  const auto found =
      std::ranges::find_if(pods, [&](const auto& pod) { return runsProgram(*pod, program); });
  return found == pods.end() ? nullptr : *found;
}

std::set<std::string> namespacesRunning(std::span<const std::string_view> programs,
                                        const snapshot::ClusterObjects& objects) {
  std::set<std::string> namespaces;
  for (const kubeapi::PodPtr& pod : objects.all<kubeapi::Pod>()) {
    if (std::ranges::any_of(programs, [&](auto program) { return runsProgram(*pod, program); }) &&
        !conventions::belongsToNode(*pod))
      namespaces.insert(pod->meta.ns.str());
  }
  return namespaces;
}

}  // namespace stowage::check
