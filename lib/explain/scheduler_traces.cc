#include "explain/scheduler_traces.h"

#include <map>

#include "base/near_name.h"

namespace stowage::explain {
namespace {

constexpr std::string_view kDefault = "default-scheduler";

bool wasTried(const kubeapi::Pod& pod) {
  static const base::Symbol scheduled("PodScheduled");
  const kubeapi::Condition* condition = kubeapi::findCondition(pod.status.conditions, scheduled);
  // The API server sets the reason SchedulingGated itself, so it is no sign of a scheduler.
  return condition != nullptr && condition->reason != "SchedulingGated";
}

}  // namespace

bool SchedulerTrace::seemsToExist() const { return placed + tried > 0 || name.view() == kDefault; }

std::vector<SchedulerTrace> tracesOf(const std::vector<kubeapi::PodPtr>& pods) {
  std::map<base::Symbol, SchedulerTrace> traces;
  for (const kubeapi::PodPtr& pod : pods) {
    SchedulerTrace& trace = traces[pod->spec.scheduler_name];
    trace.name = pod->spec.scheduler_name;
    if (!pod->spec.node_name.empty() || kubeapi::isTerminal(*pod)) {
      ++trace.placed;
    } else if (wasTried(*pod)) {
      ++trace.tried;
    } else if (pod->spec.scheduling_gates.empty() && !pod->meta.deletion_time) {
      trace.untried.push_back(pod);
    }
  }
  std::vector<SchedulerTrace> list;
  for (auto& [name, trace] : traces) list.push_back(std::move(trace));
  return list;
}

bool isOverdue(const kubeapi::Pod& pod, base::WallTime now) {
  // A pod that had scheduling gates keeps the condition, and is never overdue. That is intended,
  // because its age does not show when the gates were removed.
  return pod.spec.node_name.empty() && pod.meta.creation_time &&
         now - *pod.meta.creation_time > kMaxSilence &&
         kubeapi::findCondition(pod.status.conditions, "PodScheduled") == nullptr;
}

std::string similarSchedulerName(const std::vector<SchedulerTrace>& traces,
                                 const base::Symbol& name) {
  std::vector<std::string> known = {std::string(kDefault)};
  for (const SchedulerTrace& trace : traces) {
    if (trace.seemsToExist() && !(trace.name == name)) known.push_back(trace.name.str());
  }
  return base::nearestName(name.view(), known);
}

}  // namespace stowage::explain
