// Pure functions that tell which containers an update of a running pod restarts, and whether they
// have restarted yet.
#pragma once

#include <nlohmann/json.hpp>
#include <vector>

namespace stowage::testing {

// Returns the old statuses of the containers that restart when the pod changes from `before` to
// `after`.
std::vector<nlohmann::json> restartedBy(const nlohmann::json& before, const nlohmann::json& after);
// Returns true if any of these containers has not restarted yet.
bool runsStill(const nlohmann::json& pod, const std::vector<nlohmann::json>& containers);

}  // namespace stowage::testing
