// Compares the answers of kube-scheduler and Stowage about one pod. Both have the format that
// oracle/scheduler/question.go describes. The functions have no side effects.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "kubeapi/scheduler_features.h"

namespace stowage::conformance {

struct Difference {
  // Describes the difference without names and numbers. It must stay the same while a failing case
  // is reduced to a minimal example.
  std::string kind;
  std::string detail;
};

// Returns nullopt if the answers agree on every node's verdict, plugin, code and reasons, on every
// score, on the message and on preemption, and if kube-scheduler could have chosen the same node.
// If `preemption` is false, preemption and its part of the message are ignored.
std::optional<Difference> compareAnswers(const nlohmann::json& upstream, const nlohmann::json& ours,
                                         bool preemption = true);

// A documented deviation from kube-scheduler (tests/conformance/README.md) that affects a generated
// case, so that part of the comparison must be skipped.
struct Mask {
  std::string name;  // Empty if no deviation applies.
  // The part of the comparison to skip.
  enum class Scope { kNothing, kPreemption, kPod } scope = Scope::kNothing;
};
// Returns the deviation that affects all pods of a generated case, if there is one.
Mask maskOfCase(const nlohmann::json& question);
// Returns the deviation that affects one pod, for a kube-scheduler with these features.
Mask maskOfPod(const nlohmann::json& question, const nlohmann::json& pod,
               const kubeapi::SchedulerFeatures& features);

}  // namespace stowage::conformance
