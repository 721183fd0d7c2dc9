// PodInspection: how one profile decides about one pod on the cluster as it is: the filter result
// of each node with plugin and reasons, each score raw and normalised, the choice and the message.
// For tests against kube-scheduler and for explanations. Plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/symbols.h"
#include "kubeapi/pod.h"
#include "placement/filter_result.h"
#include "scheduling/framework/filter_facts.h"
#include "scheduling/framework/plugin_id.h"
#include "scheduling/outcomes/avoided_nodes.h"

namespace stowage::scheduling {

struct NodeFinding {
  base::Symbol node;
  placement::Fit fit = placement::Fit::kFits;
  std::string plugin;  // that rejected it; empty: none did, or the node was not checked
  std::vector<std::string> reasons;
  std::optional<PluginId> plugin_id = {};  // of `plugin`
  ReasonCode code = ReasonCode::kOther;    // of `reasons`
  FilterFacts facts = {};                  // empty if the node fits
};

// One score's values, in the order of the feasible nodes in PodInspection::nodes.
struct ScoreFinding {
  std::string plugin;
  std::int64_t weight = 1;
  std::vector<std::int64_t> raw;
  std::vector<std::int64_t> normalised;  // 0..100
  std::string terms = {};                // of the raw value of the chosen node, if it has any
};

// What preemption would do for a pod that no node takes.
struct PreemptionFinding {
  struct Candidate {
    base::Symbol node;
    std::vector<std::string> victims;  // "namespace/name", most important first
    std::size_t violations = 0;        // of them, pods whose budget is overdrawn
  };
  std::vector<Candidate> candidates;  // every node that it would help
  base::Symbol chosen;                // among them; empty: there is none
  std::string message;                // for the end of the user's text
};

// The pod is decided with the other waiting members of its gang.
struct GangFinding {
  base::Symbol name;
  std::size_t members = 0;
  std::size_t min_count = 0;
  std::size_t placed = 0;            // members that have a node already
  std::size_t fitting = 0;           // waiting members that fit together
  bool complete = true;              // false: the gang waits for its PodGroup, or for pods
  bool fits = false;                 // the gang reaches its minimum, maybe by preemption
  std::string domain;                // "key=value"; empty: the gang has no topology key
  base::Symbol inspected;            // the member that the other findings are about
  std::string message;               // why the gang waits
  std::size_t fitting_anywhere = 0;  // as `fitting`, if the gang had no topology key
};

struct PodInspection {
  // The pod uses what this version refuses; nothing else is filled in then.
  std::string refusal;
  // Rejected before any node was checked; nodes are then empty.
  struct PreFilter {
    std::string plugin;
    bool unresolvable = false;
    std::string message;
    // The same as a finding for each node, with the facts that the filters have about the node.
    std::vector<NodeFinding> nodes = {};
  };
  std::optional<PreFilter> pre_filter;
  std::vector<NodeFinding> nodes;
  std::vector<ScoreFinding> scores;
  // Why a plugin that selects the node itself chose it. Empty: the sum of the scores decides.
  std::string selection;
  base::Symbol chosen;                          // empty when no node is feasible
  std::optional<PreemptionFinding> preemption;  // when it is enabled and no node is feasible
  std::string message;                          // what users read when no node is feasible
  std::string device_error;                     // Failed::cause
  bool frees_claims = false;                    // Unschedulable::frees
  // Nodes that go after all others, since pods failed there (outcomes/node_outcomes.h).
  std::vector<base::Symbol> avoided;
  AvoidedByAll avoided_by_all;
  std::optional<GangFinding> gang;
};

struct InspectOptions {
  bool avoid_nodes = false;  // earlier failures of nodes count, as in a real attempt
  // Not empty: `nodes` has only this node, and there are no scores. That is much quicker.
  base::Symbol only_node = {};
};

}  // namespace stowage::scheduling
