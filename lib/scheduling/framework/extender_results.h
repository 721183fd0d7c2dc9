// ExtenderResults: an answer of the extenders, applied to the cluster as it is now. The cluster may
// have changed since they were asked. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "placement/cluster_state.h"
#include "scheduling/extenders/extender_port.h"
#include "scheduling/framework/node_filter_result.h"

namespace stowage::scheduling {

// The rule of filter results that came from extenders.
inline constexpr std::uint8_t kExtenderRule = 254;

struct ExtenderResults {
  std::vector<NodeFilterResult>
      rejected;                      // by ascending slot; FilterResult::reasons is a position below
  std::vector<std::string> reasons;  // "": the extender gave none
  std::unordered_map<placement::NodeIndex, std::int64_t> scores;
  bool any_allowed = false;  // of the feasible nodes
  bool any_unasked = false;  // a node has become feasible after they were asked
  bool any_rejected = false;
};

// `feasible`: the nodes that the filters allow now. Nodes about which the extenders were not asked
// are rejected without a reason.
ExtenderResults resultsFrom(const ExtenderAnswer& answer,
                            std::span<const placement::NodeIndex> feasible,
                            const placement::ClusterState& cluster);

// Both by ascending slot. If a node is in both lists, the result of the first one stays.
std::vector<NodeFilterResult> merged(std::span<const NodeFilterResult> first,
                                     std::span<const NodeFilterResult> second);

}  // namespace stowage::scheduling
