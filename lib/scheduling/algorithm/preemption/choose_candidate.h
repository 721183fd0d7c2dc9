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

// How many candidates are enough among so many nodes.
std::size_t candidatesWanted(std::size_t nodes, std::int64_t percentage, std::int64_t absolute);

// The position of the candidate to take: the fewest budget violations, then the node that the pod
// avoids least, then the lowest highest priority among its victims, then the least GangLoss, then
// victims that are not contested, then the lowest sum of priorities, then the fewest victims, then
// the latest start of those with the highest priority, then the first. `candidates` is not empty.
std::size_t chooseCandidate(std::span<const Candidate> candidates,
                            std::span<const AvoidedNode> avoided = {});

}  // namespace stowage::scheduling
