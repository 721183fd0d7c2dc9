// Vacancies: the nodes that replicas of services have just left. A gang's reservation does not keep
// the replacement of such a pod from that node. Single-threaded. Memory: one entry for each pod
// that has ended within kLifetime.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "base/clock.h"
#include "kubeapi/pod.h"

namespace stowage::scheduling {

class Vacancies {
 public:
  // This is long because a Deployment with the strategy Recreate creates no replacement until all
  // old pods have terminated.
  static constexpr base::Duration kLifetime = std::chrono::minutes(5);

  void onPodLeft(const kubeapi::Pod& pod, base::SteadyTime now);
  // The pod has got a node, which uses up one vacancy of its service.
  void onPodPlaced(const kubeapi::Pod& pod, const base::Symbol& node);
  // Returns whether the pod's service has a vacancy on `node`, or on any node if `node` is empty.
  [[nodiscard]] bool has(const kubeapi::Pod& replacement, const base::Symbol& node,
                         base::SteadyTime now) const;

 private:
  struct Vacancy {
    base::Symbol node;
    base::SteadyTime until;
  };

  std::unordered_map<std::string, std::vector<Vacancy>> by_service_;  // oldest first
  base::SteadyTime next_cleanup_{};
};

}  // namespace stowage::scheduling
