// Generates Services and controllers that select the generated pods, to test the default topology
// spread constraints.
#pragma once

#include <nlohmann/json.hpp>

#include "conformance/scheduler/dice.h"

namespace stowage::conformance {

// Adds Services and controllers to a generated case, and owner references to some of its pods.
void addWorkloads(Dice& dice, nlohmann::json& question);

}  // namespace stowage::conformance
