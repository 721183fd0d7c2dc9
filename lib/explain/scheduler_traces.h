// Infers from the pods of a cluster whether the schedulers that they name exist. The functions are
// pure.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "base/clock.h"
#include "kubeapi/pod.h"

namespace stowage::explain {

struct SchedulerTrace {
  base::Symbol name;                     // The spec.schedulerName of the pods.
  std::size_t placed = 0;                // The number of pods that have a node.
  std::size_t tried = 0;                 // The number of pending pods that it has reported about.
  std::vector<kubeapi::PodPtr> untried;  // The pods that it has not reported about.

  // Returns whether the scheduler has handled any pod. default-scheduler is assumed to exist,
  // because almost every cluster has it.
  [[nodiscard]] bool seemsToExist() const;
};

// Returns one trace for each scheduler, sorted by name. Pods that have ended count as placed.
std::vector<SchedulerTrace> tracesOf(const std::vector<kubeapi::PodPtr>& pods);

// A running scheduler reports about a new pod in much less than this time.
inline constexpr std::chrono::minutes kMaxSilence{5};
// Returns whether the pod is older than kMaxSilence, and has neither a node nor the condition
// PodScheduled.
bool isOverdue(const kubeapi::Pod& pod, base::WallTime now);

// Returns the existing scheduler of which `name` may be a misspelling, or an empty string.
std::string similarSchedulerName(const std::vector<SchedulerTrace>& traces,
                                 const base::Symbol& name);

}  // namespace stowage::explain
