// Queueing hints of InterPodAffinity: which events may help a pod that it rejected.
#include <algorithm>

#include "scheduling/plugins/inter_pod_affinity/inter_pod_affinity.h"

namespace stowage::scheduling {
namespace {

// Returns whether there are terms and all select `other`. `owner_ns` is the namespace of their pod.
bool selectedByAll(const std::vector<kubeapi::PodAffinityTerm>& terms, const Symbol& owner_ns,
                   const kubeapi::Pod& other, const NamespaceLabels& namespaces) {
  return !terms.empty() && std::all_of(terms.begin(), terms.end(), [&](const auto& term) {
    return selects(term, owner_ns, other, namespaces, UnknownNamespace::kNoMatch);
  });
}

// Returns whether any of the terms selects `other`.
bool selectedByAny(const std::vector<kubeapi::PodAffinityTerm>& terms, const Symbol& owner_ns,
                   const kubeapi::Pod& other, const NamespaceLabels& namespaces) {
  return std::any_of(terms.begin(), terms.end(), [&](const auto& term) {
    return selects(term, owner_ns, other, namespaces, UnknownNamespace::kNoLabels);
  });
}

}  // namespace

EventSet InterPodAffinity::events() const {
  using enum ActionType;
  return {{EventResource::kNode, kAdd | kUpdateNodeLabel | kDelete},
          {EventResource::kAssignedPod, kAdd | kUpdatePodLabel | kDelete},
          {EventResource::kNamespace, kUpdate}};
}

bool InterPodAffinity::queueingHint(const kubeapi::Pod& pod, const ClusterEvent& event) const {
  // Any node or namespace event may change which domains are allowed. kube-scheduler checks only
  // the pod's own terms, so it misses pods that the anti-affinity of other pods rejects.
  if (event.resource != EventResource::kAssignedPod) return true;
  const kubeapi::Affinity& affinity = pod.spec.affinity;
  const NamespaceLabels& namespaces = peers_.namespaces();
  const auto& near = affinity.pod_affinity.required;
  const auto& far = affinity.pod_anti_affinity.required;
  const kubeapi::Pod* before = event.pod_before;
  const kubeapi::Pod* after = event.pod_after;
  if (before != nullptr && after != nullptr) {
    // A label change helps if the other pod starts to match the affinity or stops matching the
    // anti-affinity. It may also help if it stops matching the affinity, as a deletion does below.
    return selectedByAll(near, pod.meta.ns, *before, namespaces) !=
               selectedByAll(near, pod.meta.ns, *after, namespaces) ||
           (selectedByAny(far, pod.meta.ns, *before, namespaces) &&
            !selectedByAny(far, pod.meta.ns, *after, namespaces));
  }
  if (after != nullptr) return selectedByAll(near, pod.meta.ns, *after, namespaces);
  if (before == nullptr) return false;
  // A pod that matched the affinity was deleted. If it was the last one, a pod that matches its own
  // terms may now start in any domain.
  if (selectedByAll(near, pod.meta.ns, *before, namespaces)) return true;
  return selectedByAny(far, pod.meta.ns, *before, namespaces) ||
         selectedByAny(before->spec.affinity.pod_anti_affinity.required, before->meta.ns, pod,
                       namespaces);
}

}  // namespace stowage::scheduling
