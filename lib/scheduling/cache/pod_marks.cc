#include "scheduling/cache/pod_marks.h"

#include <algorithm>
#include <cstdint>

#include "scheduling/cache/gangs/membership.h"

namespace stowage::scheduling {
namespace {

// The priority of system-cluster-critical. User-defined PriorityClasses are always lower.
constexpr std::int32_t kCriticalPriority = 2'000'000'000;

}  // namespace

bool isCritical(const kubeapi::Pod& pod) { return pod.spec.priority >= kCriticalPriority; }

bool hasResourceClaims(const kubeapi::Pod& pod) {
  return pod.spec.has_resource_claims || !pod.status.extended_resource_claim.empty();
}

bool isGangMember(const kubeapi::Pod& pod) {
  static const Symbol kueue("kueue.x-k8s.io/pod-group-name");
  return gangKeyOf(pod) || !unknownGangMark(pod).empty() || pod.meta.labels.find(kueue) != nullptr;
}

bool keepsReplicas(const kubeapi::OwnerReference& controller) {
  const std::string_view kind = controller.kind.view();
  return kind == "ReplicaSet" || kind == "StatefulSet" || kind == "ReplicationController" ||
         kind == "StatefulGroup";
}

bool isServiceReplica(const kubeapi::Pod& pod) {
  return !pod.meta.deletion_time && std::ranges::any_of(pod.meta.owners, keepsReplicas);
}

bool isPinned(const kubeapi::Pod& pod) {
  if (conventions::belongsToNode(pod)) return false;
  const auto owner = std::ranges::find_if(pod.meta.owners, &kubeapi::OwnerReference::controller);
  if (owner == pod.meta.owners.end()) return true;
  // A Deployment directly owns only pods that were detached from their ReplicaSet and will soon be
  // removed.
  if (owner->kind.view() == "Job" || owner->kind.view() == "Deployment") return false;
  if (hasResourceClaims(pod) || isGangMember(pod) || conventions::optOutOf(pod, std::nullopt))
    return true;
  return (isCritical(pod) || !keepsReplicas(*owner) ||
          conventions::volumeWithData(pod) != nullptr) &&
         !conventions::isMarkedMovable(pod);
}

}  // namespace stowage::scheduling
