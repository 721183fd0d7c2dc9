#include "explain/workload.h"

#include <fmt/format.h>

#include "base/text.h"
#include "conventions/pod_marks.h"
#include "explain/cluster_facts.h"
#include "explain/object_text.h"

namespace stowage::explain {

std::optional<Workload> workloadOf(const kubeapi::Pod& pod) {
  static const base::Symbol hash_label("pod-template-hash");
  const kubeapi::OwnerReference* owner = controllerOf(pod.meta);
  if (owner == nullptr) return std::nullopt;
  Workload workload{owner->kind.str(), owner->name.str()};
  const base::Symbol* hash = pod.meta.labels.find(hash_label);
  if (workload.kind != "ReplicaSet" || hash == nullptr) return workload;
  const std::string end = "-" + hash->str();
  if (workload.name.ends_with(end) && workload.name.size() > end.size()) {
    workload.kind = "Deployment";
    workload.name.erase(workload.name.size() - end.size());
  }
  return workload;
}

bool canBeSet(const Workload& workload) {
  return workload.kind == "Deployment" || workload.kind == "StatefulSet" ||
         workload.kind == "DaemonSet";
}

std::vector<kubeapi::PodPtr> podsOfWorkload(const std::vector<kubeapi::PodPtr>& pods,
                                            const kubeapi::Pod& pod) {
  std::vector<kubeapi::PodPtr> found;
  const std::optional<Workload> own = workloadOf(pod);
  for (const kubeapi::PodPtr& each : pods) {
    if (own && each->meta.ns == pod.meta.ns && !kubeapi::isTerminal(*each) &&
        workloadOf(*each) == own)
      found.push_back(each);
  }
  return found;
}

std::string commandForWorkload(std::string_view verb, const kubeapi::Pod& pod) {
  const std::optional<Workload> workload = workloadOf(pod);
  if (!workload || !canBeSet(*workload)) return {};
  const std::string object = shellCommand(
      "{}/{} -n {}", {base::lowerCase(workload->kind), workload->name, pod.meta.ns.view()});
  return object.empty() ? object : fmt::format("kubectl {} {}", verb, object);
}

std::string patchCommand(const kubeapi::Pod& pod, std::string_view patch) {
  const std::string command = commandForWorkload("patch", pod);
  return command.empty() ? command : command + shellCommand(" -p {}", {patch});
}

std::string lossOfDeleting(const kubeapi::Pod& pod) {
  const kubeapi::OwnerReference* owner = controllerOf(pod.meta);
  if (owner == nullptr) return " (no controller replaces it)";
  if (owner->kind.view() == "Job") return " (its Job loses the work so far)";
  return conventions::volumeWithData(pod) == nullptr ? "" : " (it loses its local data)";
}

}  // namespace stowage::explain
