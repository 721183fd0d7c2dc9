// Workload: the object whose template a pod was made from, since that is what its user changes.
// Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kubeapi/pod.h"

namespace stowage::explain {

struct Workload {
  std::string kind;  // "Deployment"
  std::string name;
  friend bool operator==(const Workload&, const Workload&) = default;
};

// A ReplicaSet of a Deployment counts as the Deployment. nullopt: the pod has no controller.
std::optional<Workload> workloadOf(const kubeapi::Pod& pod);
// `kubectl set` can change the template, and the controller then makes new pods.
bool canBeSet(const Workload& workload);
// Those of `pods` that have the workload of `pod` and have not finished.
std::vector<kubeapi::PodPtr> podsOfWorkload(const std::vector<kubeapi::PodPtr>& pods,
                                            const kubeapi::Pod& pod);

// "kubectl VERB deployment/web -n shop". Empty: the pod has no workload that can be set.
std::string commandForWorkload(std::string_view verb, const kubeapi::Pod& pod);
// The same with a strategic merge patch.
std::string patchCommand(const kubeapi::Pod& pod, std::string_view patch);

// " (no controller replaces it)": what is lost with the pod. Empty: nothing.
std::string lossOfDeleting(const kubeapi::Pod& pod);

}  // namespace stowage::explain
