// The conditions of a group. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "statefulgroup/status/group_status.h"

namespace stowage::statefulgroup {

// A condition without its type and timestamps.
struct Finding {
  std::string_view status;  // "True", "False", "Unknown"
  std::string reason;
  std::string message;
};

// The reason when the operator cannot read the spec.
inline constexpr std::string_view kSpecInvalid = "SpecInvalid";

// Returns the conditions in a fixed order. lastTransitionTime changes only with a condition's
// status. `shards` belongs to the new status.
std::vector<kubeapi::Condition> conditionsOf(
    const StatusInput& input, const std::vector<kubeapi::group::ShardStatus>& shards);

// For a group whose spec cannot be read: it is not ready, degraded and stalled for that reason. Its
// other conditions stay.
std::vector<kubeapi::Condition> conditionsOfUnreadable(const kubeapi::StatefulGroup& group,
                                                       WallTime now);

}  // namespace stowage::statefulgroup
