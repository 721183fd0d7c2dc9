// SurgePods recognises surge pods. To move a pod without downtime, the rebalancer releases it from
// its ReplicaSet, which then creates an extra pod, the surge pod (docs/guides/start-first.md). The
// workload has all its replicas without the surge pod, so that pod must not preempt other
// workloads. Only the scheduling thread uses this class.
#pragma once

#include <optional>
#include <vector>

#include "base/clock.h"
#include "kubeapi/pod.h"
#include "scheduling/queue/scheduling_queue.h"

namespace stowage::scheduling {

class SurgePods {
 public:
  void onAssignedPod(const kubeapi::Pod& pod, base::WallTime now, SchedulingQueue& queue);
  // Once the released pod leaves, its surge pod is needed, and is retried as an ordinary pod.
  void onPodLeaves(const Symbol& uid, SchedulingQueue& queue);

  // Returns the UID of the released pod that the pending pod would replace, or "". If several pods
  // of the ReplicaSet are pending, the first one counts as the surge pod.
  Symbol releasedPodFor(const kubeapi::Pod& pending, base::WallTime now, SchedulingQueue& queue);
  [[nodiscard]] bool empty() const { return releases_.empty(); }

 private:
  struct Release {
    Symbol released_uid;
    Symbol replica_set_uid;
    Symbol surge_uid = {};
    std::optional<base::WallTime> given_back = {};
  };
  std::vector<Release> releases_;
};

}  // namespace stowage::scheduling
