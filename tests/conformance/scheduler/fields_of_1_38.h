// Adds the fields that only Kubernetes 1.38 has to a generated case, and makes the combinations
// common that this version counts differently. Pure, apart from the dice.
#pragma once

#include <nlohmann/json.hpp>

#include "conformance/scheduler/dice.h"

namespace stowage::conformance {

void addFieldsOf138(Dice& dice, nlohmann::json& question);

}  // namespace stowage::conformance
