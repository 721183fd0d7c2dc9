// Asks Stowage's scheduler the same questions as the oracle that runs kube-scheduler's code. The
// objects reach the scheduler through its handlers for watch events. Not thread safe.
#pragma once

#include <nlohmann/json.hpp>

#include "kubeapi/scheduler_features.h"

namespace stowage::conformance {

// Returns Stowage's answer in the oracle's format, {"pods": [...]}. The scheduler emulates a
// kube-scheduler with these features and the question's feature gates. `history` is a seed for the
// order of the watch events and for earlier versions of objects. It must not affect the answer.
nlohmann::json askSubject(const nlohmann::json& question, std::uint64_t history,
                          const kubeapi::SchedulerFeatures& features);

}  // namespace stowage::conformance
