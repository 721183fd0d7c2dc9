// Pure functions that format recommended node sizes as JSON. docs/reference/right-size.md describes
// the fields.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "cmd/kubectl-stowage/money.h"
#include "planning/sizing/right_size.h"

namespace stowage::kubectl {

// Returns the JSON list `pools`, without the placement of pods.
nlohmann::ordered_json sizingPoolsJson(const planning::RightSizing& sizing);

// Returns all JSON fields of --right-size.
nlohmann::ordered_json sizingJson(const planning::RightSizing& sizing, const PriceUnit& unit);

}  // namespace stowage::kubectl
