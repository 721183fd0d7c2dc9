// tryMembers(): decides the members of a gang one after another, each beside the earlier ones. It
// leaves the cache as it was.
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
  placement::NodeIndex node = placement::kNoNode;  // that the trial found
};

struct MemberTrial {
  std::vector<GangMember> placed;  // in the order of the decisions
  std::vector<kubeapi::PodPtr> victims;
  bool contested = false;   // Victims::contested
  std::size_t untried = 0;  // the trial stops once the minimum is out of reach
  // The first member without a node, how many were placed before it, and why it has none.
  std::optional<GangMember> rejected;
  std::size_t placed_before = 0;
  std::string message;
  std::string withheld;                  // Unschedulable::withheld
  PluginSet plugins = 0;                 // that rejected any member
  bool kept_by_budget = false;           // a member would have fitted against a PodDisruptionBudget
  std::vector<kubeapi::PodPtr> freeing;  // Unschedulable::frees
  std::vector<Symbol> without_node;      // uids
  bool out_of_steps = false;             // it has stopped before its end
  bool reversed = false;                 // the order of the members
};

// False: by resources alone, these nodes (empty: all) cannot take `needed` of the members.
bool mayFit(const ClusterCache& cache, ProfileRunner& profile, std::span<const GangMember> members,
            std::size_t needed, std::span<const placement::NodeIndex> nodes);

// If the view allows preemption, members evict pods until `needed` of them are placed. What
// `earlier` has found is not searched again: its members go to their nodes if these still take
// them.
MemberTrial tryMembers(ClusterView view, ProfileRunner& profile,
                       std::span<const GangMember> members, std::size_t needed, GangAttempt gang,
                       const MemberTrial* earlier = nullptr);

}  // namespace stowage::scheduling
