#include "scheduling/state/surge_pods.h"

#include <algorithm>

#include "conventions/pod_marks.h"
#include "kubeapi/owners.h"

namespace stowage::scheduling {
namespace {

// If a released pod is returned to its ReplicaSet, the ReplicaSet needs a moment to delete the
// extra (surge) pod.
constexpr base::Duration kSurgeDeletionTime = std::chrono::minutes(1);

// A released pod is controlled by its Deployment, and keeps its ReplicaSet as a second owner.
Symbol replicaSetThatReleased(const kubeapi::Pod& pod) {
  static const Symbol released("stowage.dev/released");
  if (pod.meta.annotations.find(released) == nullptr) return {};
  for (const kubeapi::OwnerReference& owner : pod.meta.owners) {
    if (!owner.controller && owner.kind.view() == "ReplicaSet") return owner.uid;
  }
  return {};
}

}  // namespace

void SurgePods::onAssignedPod(const kubeapi::Pod& pod, base::WallTime now, SchedulingQueue& queue) {
  if (pod.meta.deletion_time) return onPodLeaves(pod.meta.uid, queue);
  const Symbol replica_set = replicaSetThatReleased(pod);
  const auto known = std::ranges::find(releases_, pod.meta.uid, &Release::released_uid);
  if (known == releases_.end()) {
    if (!replica_set.empty()) releases_.push_back({pod.meta.uid, replica_set});
  } else if (!replica_set.empty()) {
    known->given_back.reset();
  } else if (!known->given_back) {
    known->given_back = now;
  }
}

void SurgePods::onPodLeaves(const Symbol& uid, SchedulingQueue& queue) {
  const auto known = std::ranges::find(releases_, uid, &Release::released_uid);
  if (known == releases_.end()) return;
  if (QueuedPod* entry = queue.find(known->surge_uid)) queue.requeue(*entry, "AssignedPodDelete");
  releases_.erase(known);
}

Symbol SurgePods::releasedPodFor(const kubeapi::Pod& pending, base::WallTime now,
                                 SchedulingQueue& queue) {
  std::erase_if(releases_, [&](const Release& each) {
    return each.given_back && now - *each.given_back > kSurgeDeletionTime;
  });
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pending.meta);
  if (owner == nullptr) return {};
  for (Release& each : releases_) {
    if (each.replica_set_uid != owner->uid) continue;
    if (each.given_back && pending.meta.creation_time > each.given_back) continue;
    if (queue.find(each.surge_uid) == nullptr) each.surge_uid = pending.meta.uid;
    if (each.surge_uid == pending.meta.uid) return each.released_uid;
  }
  return {};
}

}  // namespace stowage::scheduling
