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

// `watched`: the objects that the scheduler's informers hold. The nodes and pods of `state` replace
// theirs; pods that only they know are added, such as the waiting pods of other schedulers.
snapshot::Snapshot snapshotOf(scheduling::SchedulerState state, snapshot::ClusterObjects watched);

// One object on each line. Objects have only what scheduling reads (kubeapi/encode.h).
std::string snapshotJson(const snapshot::Snapshot& snapshot);

// Reads an object of kind SchedulerState into the members that come from a running scheduler.
base::Status readSchedulerState(std::string_view json, snapshot::Snapshot& snapshot);

}  // namespace stowage::input
