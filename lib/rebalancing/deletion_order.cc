#include "rebalancing/deletion_order.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "base/parse_number.h"
#include "conventions/pod_marks.h"
#include "kubeapi/kept_annotations.h"
#include "kubeapi/owners.h"
#include "snapshot/pod_moves.h"

namespace stowage::rebalancing {
namespace {

// The scheduler's clock gives the time of the release, and the API server's that of the creation.
constexpr base::Duration kMaxClockSkew = std::chrono::seconds(30);

bool isOfReplicaSet(const kubeapi::Pod& pod, const snapshot::Release& release) {
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pod.meta);
  return owner != nullptr && owner->name == release.replica_set.name;
}

base::WallTime readySince(const kubeapi::Pod& pod) {
  const kubeapi::Condition* ready = kubeapi::findCondition(pod.status.conditions, "Ready");
  if (ready == nullptr || !snapshot::countsAsReady(pod)) return base::WallTime::max();
  return ready->last_transition_time.value_or(base::WallTime::max());
}

std::int32_t deletionCostOf(const kubeapi::Pod& pod) {
  const base::Symbol* cost = pod.meta.annotations.find(kubeapi::kPodDeletionCost);
  return cost == nullptr ? 0 : base::parseNumber<std::int32_t>(cost->view()).value_or(0);
}

}  // namespace

bool mustNotBeDeleted(const kubeapi::Pod& pod, std::optional<base::WallTime> now) {
  return conventions::optOutOf(pod, now) ||
         (conventions::volumeWithData(pod) != nullptr && !conventions::isMarkedMovable(pod));
}

bool needsDeletionCost(const kubeapi::Pod& surge) {
  return deletionCostOf(surge) > snapshot::kSurgeDeletionCost;
}

kubeapi::PodPtr surgePodOf(const snapshot::Release& release,
                           std::span<const kubeapi::PodPtr> siblings) {
  const auto recency = [](const kubeapi::Pod& pod) {
    return std::tuple(pod.meta.creation_time, readySince(pod), pod.meta.name.view());
  };
  kubeapi::PodPtr newest;
  for (const kubeapi::PodPtr& pod : siblings) {
    if (!isOfReplicaSet(*pod, release) ||
        pod->meta.creation_time.value_or(base::WallTime()) + kMaxClockSkew < release.since)
      continue;
    if (newest == nullptr || recency(*pod) > recency(*newest)) newest = pod;
  }
  return newest;
}

std::vector<kubeapi::PodPtr> podsDeletedInstead(const kubeapi::Pod& surge, bool has_lowest_cost,
                                                const kubeapi::PodPtr& released,
                                                const snapshot::Release& release,
                                                std::span<const kubeapi::PodPtr> siblings) {
  std::map<base::Symbol, int> pods_by_node = {{released->spec.node_name, 1}};
  for (const kubeapi::PodPtr& pod : siblings) ++pods_by_node[pod->spec.node_name];
  const auto rank = [&](const kubeapi::Pod& pod) {
    const std::int32_t cost = has_lowest_cost && &pod == &surge && needsDeletionCost(pod)
                                  ? snapshot::kSurgeDeletionCost
                                  : deletionCostOf(pod);
    return std::tuple(!pod.spec.node_name.empty(), pod.status.phase.view() == "Running",
                      snapshot::countsAsReady(pod), cost, -pods_by_node[pod.spec.node_name],
                      -readySince(pod).time_since_epoch(), -pod.status.restarts);
  };
  // A scale-up may have added several pods, and it does not matter which of them is deleted.
  auto first_new = rank(surge);
  std::vector<kubeapi::PodPtr> old_pods = {released};
  for (const kubeapi::PodPtr& pod : siblings) {
    if (pod.get() == &surge || !isOfReplicaSet(*pod, release)) continue;
    if (pod->meta.creation_time > release.since) {
      first_new = std::min(first_new, rank(*pod));
    } else {
      old_pods.push_back(pod);
    }
  }
  std::erase_if(old_pods, [&](const kubeapi::PodPtr& pod) { return rank(*pod) >= first_new; });
  return old_pods;
}

}  // namespace stowage::rebalancing
