// RunningPods finds the existing pods of a workload. It is thread safe. The cluster's objects must
// outlive it.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "snapshot/cluster_objects.h"

namespace stowage::input {

using base::Symbol;

class RunningPods {
 public:
  explicit RunningPods(const snapshot::ClusterObjects& cluster);

  // Returns the workload's pods, except those that have ended or are being deleted. Returns none
  // for a CronJob, because its next Job adds pods instead of replacing them.
  [[nodiscard]] std::vector<kubeapi::PodPtr> of(const std::string& kind, const std::string& ns,
                                                const std::string& name) const;

 private:
  const snapshot::ClusterObjects& cluster_;
  std::unordered_map<std::string, std::vector<kubeapi::PodPtr>> by_owner_;
};

}  // namespace stowage::input
