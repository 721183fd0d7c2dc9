// ExtenderAnswers: what HTTP extenders have answered in the present attempt of one pod. Plain
// value.
#pragma once

#include <cstdint>
#include <optional>

#include "scheduling/extenders/extender_port.h"

namespace stowage::scheduling {

// What a question is about. An attempt asks at most one question of each kind, in this order.
enum class ExtenderTopic : std::uint8_t {
  kNominatedNode,  // may the pod go to its nominated node?
  kNodes,          // which feasible nodes are allowed, with which scores?
  kCandidates,     // which candidates of a preemption are allowed, with which victims?
};

struct ExtenderAnswers {
  std::optional<Symbol> nominated_node;  // The node that was asked about, if any.
  bool nominated_node_allowed = false;
  std::optional<ExtenderAnswer> nodes;
  std::optional<ExtenderAnswer> candidates;
};

}  // namespace stowage::scheduling
