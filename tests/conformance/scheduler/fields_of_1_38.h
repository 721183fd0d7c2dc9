// Adds the fields that are new in Kubernetes 1.38 to a generated case. It often combines fields so
// that 1.38 computes a pod's requests differently from earlier versions.
#pragma once

#include <nlohmann/json.hpp>

#include "conformance/scheduler/dice.h"

namespace stowage::conformance {

void addFieldsOf138(Dice& dice, nlohmann::json& question);

}  // namespace stowage::conformance
