// SchedulerTrace: what the pods of a cluster show of the schedulers that they name: whether
// anything answers to a name. Plain value; pure functions.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "base/clock.h"
#include "kubeapi/pod.h"

namespace stowage::explain {

struct SchedulerTrace {
  base::Symbol name;                     // spec.schedulerName
  std::size_t placed = 0;                // pods with a node
  std::size_t tried = 0;                 // pods without one that a scheduler has reported about
  std::vector<kubeapi::PodPtr> untried;  // pods that no scheduler has reported about

  // kube-scheduler is there unless a cluster is very unusual.
  [[nodiscard]] bool answers() const;
};

// By name. Pods that have ended count as placed.
std::vector<SchedulerTrace> tracesOf(const std::vector<kubeapi::PodPtr>& pods);

// A running scheduler reports about a new pod long before this.
inline constexpr std::chrono::minutes kLongestSilence{5};
// The pod has had neither a node nor the condition PodScheduled for longer than that.
bool isOverdue(const kubeapi::Pod& pod, base::WallTime now);

// The name among those that answer that is like a typing error away; empty: none.
std::string nearestScheduler(const std::vector<SchedulerTrace>& traces, const base::Symbol& name);

}  // namespace stowage::explain
