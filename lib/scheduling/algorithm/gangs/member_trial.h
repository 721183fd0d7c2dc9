// tryMembers() tentatively places the members of a gang one after another, so that each decision
// accounts for the earlier ones. It leaves the cache unchanged.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "scheduling/algorithm/decide.h"

namespace stowage::scheduling {

struct GangMember {
  kubeapi::PodPtr pod;
  ShapeId shape = kNoShape;
  std::span<const Symbol> failed_nodes = {};
  Symbol nominated_node = {};
  placement::NodeIndex node = placement::kNoNode;  // the node that the trial has chosen
};

struct MemberTrial {
  std::vector<GangMember> placed;  // in the order of the decisions
  std::vector<kubeapi::PodPtr> victims;
  bool contested = false;   // Another scheduler would replace one of the victims.
  std::size_t untried = 0;  // members that were skipped once the minimum was out of reach
  // The first member without a node, how many were placed before it, and why it has none.
  std::optional<GangMember> rejected;
  std::size_t placed_before = 0;
  std::string message;
  std::string withheld;   // why lower-priority pods were spared, if any were
  PluginSet plugins = 0;  // the plugins that rejected any member
  // A member would have fitted only by violating a PodDisruptionBudget.
  bool kept_by_budget = false;
  // Members that are blocked by something they hold, such as a claim, which PostFilter should free.
  std::vector<kubeapi::PodPtr> freeing;
  std::vector<Symbol> without_node;  // the uids of the members that found no node
  bool out_of_steps = false;         // The trial stopped early at the attempt's work limit.
  bool reversed = false;             // The members were tried in reverse order.
};

// Returns false if the nodes certainly lack the resources for `needed` of the members. An empty
// `nodes` means all nodes.
bool mayFit(const ClusterCache& cache, ProfileRunner& profile, std::span<const GangMember> members,
            std::size_t needed, std::span<const placement::NodeIndex> nodes);

// If the view allows preemption, members choose victims until `needed` of them are placed. Pass
// `earlier` to resume a trial. Its members keep their nodes without a new search if they still fit.
MemberTrial tryMembers(ClusterView view, ProfileRunner& profile,
                       std::span<const GangMember> members, std::size_t needed, GangAttempt gang,
                       const MemberTrial* earlier = nullptr);

}  // namespace stowage::scheduling
