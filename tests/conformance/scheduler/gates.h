// Chooses the feature gates of a generated case, so that some cases run with other gates than the
// defaults of their Kubernetes version.
#pragma once

#include <nlohmann/json.hpp>

#include "conformance/scheduler/dice.h"
#include "kubeapi/scheduler_features.h"

namespace stowage::conformance {

// Returns random gates in the oracle's format, such as {"VolumeLimitScaling": false}. Gates that
// depend on each other are set consistently.
nlohmann::json makeGates(Dice& dice, const kubeapi::SchedulerFeatures& features);

// Returns the features of the same Kubernetes version with the question's gates applied.
kubeapi::SchedulerFeatures featuresOf(const nlohmann::json& question,
                                      const kubeapi::SchedulerFeatures& features);

}  // namespace stowage::conformance
