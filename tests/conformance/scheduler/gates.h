// Chooses the feature gates of a generated case, so that some cases do not use the default gates of
// their Kubernetes version.
#pragma once

#include <nlohmann/json.hpp>

#include "conformance/scheduler/dice.h"
#include "kubeapi/scheduler_features.h"

namespace stowage::conformance {

// Returns random gates in the format of the oracle (the Go program that runs kube-scheduler), such
// as {"VolumeLimitScaling": false}. Gates that depend on each other are set consistently.
nlohmann::json makeGates(Dice& dice, const kubeapi::SchedulerFeatures& features);

// Returns the features of Kubernetes 1.`features.minor` with the gates of the generated case
// applied.
kubeapi::SchedulerFeatures featuresOf(const nlohmann::json& question,
                                      const kubeapi::SchedulerFeatures& features);

}  // namespace stowage::conformance
