// Runs a generated case through Stowage's scheduler, for comparison with the oracle (the Go program
// that runs kube-scheduler's code). The objects reach the scheduler as watch events. Not thread
// safe.
#pragma once

#include <nlohmann/json.hpp>

#include "kubeapi/scheduler_features.h"

namespace stowage::conformance {

// Returns Stowage's result in the oracle's format, {"pods": [...]}. The scheduler emulates a
// kube-scheduler with these features and the case's feature gates. `history` is a random seed that
// decides the order of the watch events, and which objects first arrive in an earlier version. It
// must not affect the result.
nlohmann::json askSubject(const nlohmann::json& question, std::uint64_t history,
                          const kubeapi::SchedulerFeatures& features);

}  // namespace stowage::conformance
