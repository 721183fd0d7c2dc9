// The snapshot of a running scheduler as a file: a List as kubectl prints it, whose first item is
// of kind SchedulerState and holds what only the process knows. The order of the nodes in the list
// is the scheduler's. docs/reference/cluster-input.md describes the format. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "base/status.h"
#include "scheduling/report/scheduler_state.h"
#include "snapshot/snapshot.h"

namespace stowage::input {

using base::Symbol;

inline constexpr std::string_view kStateApiVersion = "stowage.dev/v1alpha1";
inline constexpr std::string_view kStateKind = "SchedulerState";

// Combines the scheduler's state with `watched`, the objects in its informers. Nodes and pods come
// from `state`. Pods that are only in `watched`, such as other schedulers' pending pods, are added.
snapshot::Snapshot snapshotOf(scheduling::SchedulerState state, snapshot::ClusterObjects watched);

// Writes one object per line, with only the fields that scheduling reads (kubeapi/encode.h).
std::string snapshotJson(const snapshot::Snapshot& snapshot);

// Reads an object of kind SchedulerState into the members that come from a running scheduler.
base::Status readSchedulerState(std::string_view json, snapshot::Snapshot& snapshot);

}  // namespace stowage::input
