// Makes a pending pod fit exactly on some nodes: their allocatable resources become the requests of
// their own pods plus that pod's requests, sometimes with one unit more or less. This exposes
// off-by-one errors in the resource filter.
#pragma once

#include <nlohmann/json.hpp>

#include "conformance/scheduler/dice.h"
#include "kubeapi/scheduler_features.h"

namespace stowage::conformance {

void moveToBoundary(Dice& dice, const kubeapi::SchedulerFeatures& features,
                    nlohmann::json& question);

}  // namespace stowage::conformance
