#include "scheduling/plugins/consistent_hash/pod_key.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "conventions/job_names.h"
#include "kubeapi/owners.h"

namespace stowage::scheduling {
namespace {

// This suffix matches the label of Deployments, and "rollouts-pod-template-hash" of Argo Rollouts.
constexpr std::string_view kTemplateHash = "pod-template-hash";

std::string_view withoutTemplateHash(std::string_view name, const kubeapi::Labels& labels) {
  for (const auto& [key, value] : labels) {
    if (!key.view().ends_with(kTemplateHash) || value.empty()) continue;
    const std::size_t length = value.view().size() + 1;
    if (name.size() > length && name.ends_with(value.view()) && name[name.size() - length] == '-') {
      return name.substr(0, name.size() - length);
    }
  }
  return name;
}

std::string_view repositoryOf(std::string_view image) {
  image = image.substr(0, image.find('@'));
  const std::size_t slash = image.rfind('/');
  const std::size_t colon = image.rfind(':');
  // A colon before the last slash belongs to the port of a registry.
  const bool tagged =
      colon != std::string_view::npos && (slash == std::string_view::npos || colon > slash);
  return tagged ? image.substr(0, colon) : image;
}

std::string ownerText(std::string_view kind, const kubeapi::Pod& pod, std::string_view name) {
  std::string text(kind);
  return text.append(" ").append(pod.meta.ns.view()).append("/").append(name);
}

}  // namespace

std::string ownerKey(const kubeapi::Pod& pod) {
  const kubeapi::OwnerReference* controller = kubeapi::controllerOf(pod.meta);
  if (controller == nullptr) {
    return ownerText("Pod", pod, workloadOf(pod).controller.view());
  }
  const std::string_view kind = controller->kind.view();
  std::string_view name = controller->name.view();
  if (kind == "ReplicaSet") name = withoutTemplateHash(name, pod.meta.labels);
  if (kind == "Job") name = conventions::withoutRun(name);
  return ownerText(kind, pod, name);
}

std::string imageKey(const kubeapi::Pod& pod) {
  std::set<std::string_view> repositories;
  for (const kubeapi::Container& container : pod.spec.containers) {
    repositories.insert(repositoryOf(container.image));
  }
  std::string key = "image";
  for (const std::string_view repository : repositories) key.append(" ").append(repository);
  return key;
}

std::string podKey(const kubeapi::Pod& pod, const ConsistentHashArgs& args) {
  if (args.key == ConsistentHashArgs::Key::kImage) return imageKey(pod);
  if (args.key == ConsistentHashArgs::Key::kLabel) {
    const auto& labels = pod.meta.labels;
    const auto label = std::find_if(labels.begin(), labels.end(), [&](const auto& each) {
      return each.first.view() == args.label;
    });
    if (label != labels.end()) return args.label + "=" + label->second.str();
  }
  return ownerKey(pod);
}

}  // namespace stowage::scheduling
