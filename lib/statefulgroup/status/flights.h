// Pure functions that track an operation from its record on a pod until the member has reached its
// target. While no pod has the record, status.shards[].inFlight keeps it for users and for the next
// operator.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "statefulgroup/plan/group_plan.h"

namespace stowage::statefulgroup {

struct StatusInput;

// Returns the operation in the view's shard at this position. It looks at the pods, then at what
// this reconcile began, and then at the last status.
std::optional<kubeapi::group::InFlight> operationInProgress(const StatusInput& input,
                                                            std::size_t shard);

kubeapi::group::InFlight operationInProgress(Replica replica, const Operation& operation,
                                             const Symbol& pod_uid);
// Returns nullopt for a kind that this operator does not know.
std::optional<OperationKind> kindOf(const kubeapi::group::InFlight& in_flight);
// The operation gives a member another volume.
bool isReplacement(const std::optional<kubeapi::group::InFlight>& in_flight);

struct EndedOperation {
  OperationKind kind = OperationKind::kUpdate;
  bool success = false;  // the member has reached its target
  base::Duration took{};
};
// Operations of the status `before` that are not in the status `after`, which was just written.
std::vector<EndedOperation> endedOperations(const kubeapi::group::Status& before,
                                            const kubeapi::group::Status& after,
                                            const ObservedGroup& view);

struct EndedExpansion {
  bool success = false;  // the volumes are what their claims ask for
  base::Duration took{};
};
// Returns a result if volumes were changing in `before` and no longer are in `after`. Expansions
// are not recorded as operations.
std::optional<EndedExpansion> endedExpansion(const kubeapi::group::Status& before,
                                             const kubeapi::group::Status& after, WallTime now);

}  // namespace stowage::statefulgroup
