// Sets the allocatable resources of some nodes to exactly the requests of their pods plus one
// pending pod, or to one unit more or less. This exposes off-by-one errors in the resource filter.
#pragma once

#include <nlohmann/json.hpp>

#include "conformance/scheduler/dice.h"
#include "kubeapi/scheduler_features.h"

namespace stowage::conformance {

void moveToBoundary(Dice& dice, const kubeapi::SchedulerFeatures& features,
                    nlohmann::json& question);

}  // namespace stowage::conformance
