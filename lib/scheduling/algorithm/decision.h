// Decision: what the scheduling algorithm says about one pod. Plain values: the algorithm does
// nothing with them. The scheduling cycle acts on a decision, an inspection shows it.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/clock.h"
#include "base/status.h"
#include "placement/cluster_state.h"
#include "scheduling/algorithm/preemption/choose_candidate.h"
#include "scheduling/extenders/extender_answers.h"
#include "scheduling/framework/point_status.h"
#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

// The pod goes to this node.
struct SelectedNode {
  placement::NodeIndex node = placement::kNoNode;
};

// No node takes the pod, and preemption does not help. The pod waits for an event.
struct Unschedulable {
  std::string message;           // why no node takes it, in kube-scheduler's words
  std::string preemption;        // why preemption does not help; may be empty
  PluginSet plugins = 0;         // the plugins that rejected the pod
  bool ends_nomination = false;  // its nominated node is of no use to the pod any more
  // The pod is blocked by something it holds, such as an allocated claim, which PostFilter should
  // free.
  bool frees = false;
  // The sentence of `preemption` that says why pods of a lower priority are spared. Usually empty.
  std::string withheld = {};

  // For the condition and the event.
  [[nodiscard]] std::string text() const {
    return preemption.empty() ? message : message + " " + preemption;
  }
};

// The pod fits once pods of lower priority have left a node.
struct Preempt {
  std::string message;                // for the condition: why no node takes the pod as it is
  PluginSet plugins = 0;              // the plugins that rejected the pod
  std::vector<Candidate> candidates;  // nodes on which preemption helps, with their victims
  std::size_t chosen = 0;             // the candidate to take
};

// Extenders have to answer this question first. Then the pod is decided again, from the start.
struct AskExtenders {
  ExtenderTopic topic = ExtenderTopic::kNodes;
  ExtenderQuestion question;  // ExtenderQueue fills in its pod and number later.
};

// The attempt failed by an error. The pod is tried again after its backoff.
struct Failed {
  std::string error;
  PluginSet plugin = 0;    // the plugin whose filter has failed, if any
  std::string cause = {};  // that plugin's own error message
};

// The pod fits on this node once the pods that the rebalancer has evicted have terminated.
struct WaitForEvictions {
  base::Symbol node;
};

// The attempt reached its work limit before it found a node. The next attempt continues the search.
struct OutOfSteps {};

using DecisionOutcome = std::variant<SelectedNode, Unschedulable, Preempt, AskExtenders, Failed,
                                     WaitForEvictions, OutOfSteps>;

// Which extension points ran, for metrics and traces.
struct DecisionStats {
  std::optional<PointStatus> pre_filter;
  // The number of feasible nodes. It is set once Filter and Score have ended.
  std::optional<std::size_t> feasible;
  base::SteadyTime ended_at{};  // the end of PreFilter if it rejected the pod, or of Score
  std::optional<PointStatus> post_filter;
  base::Duration post_filter_time{};
};

struct Decision {
  DecisionOutcome outcome;
  DecisionStats stats;
};

// What one step of the algorithm found, or the outcome that ends the decision there.
template <typename T>
using Step = tl::expected<T, DecisionOutcome>;

inline tl::unexpected<DecisionOutcome> endWith(DecisionOutcome outcome) {
  return tl::unexpected<DecisionOutcome>(std::move(outcome));
}

}  // namespace stowage::scheduling
