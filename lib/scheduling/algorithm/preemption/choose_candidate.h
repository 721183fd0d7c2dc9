// Candidates of a preemption: how many are enough, and which one costs least. Pure.
// Source of the semantics: kube-scheduler framework/preemption/preemption.go
// (pickOneNodeForPreemption) and plugins/defaultpreemption (calculateNumCandidates), v1.36.3.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "placement/cluster_state.h"
#include "scheduling/algorithm/preemption/select_victims.h"
#include "scheduling/outcomes/avoided_nodes.h"

namespace stowage::scheduling {

struct Candidate {
  placement::NodeIndex node = placement::kNoNode;
  Victims victims;  // not empty
};

// Returns how many candidates the search should find among `nodes` nodes before it stops.
std::size_t candidatesWanted(std::size_t nodes, std::int64_t percentage, std::int64_t absolute);

// Returns the index of the best candidate. The criteria, in order, are: the fewest budget
// violations, the least avoided node, the lowest maximum priority of the victims, the least harm to
// gangs, no victim that another scheduler would replace, the lowest sum of priorities, the fewest
// victims, and the latest start of the highest-priority victims. The first candidate wins a tie.
// `candidates` must not be empty.
std::size_t chooseCandidate(std::span<const Candidate> candidates,
                            std::span<const AvoidedNode> avoided = {});

}  // namespace stowage::scheduling
