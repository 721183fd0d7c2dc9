// Selection: which of the feasible nodes a pod goes to. A policy is a function in a folder or a
// file of its own:
//
//   selectFirst   first.h            the highest sum of scores; of equal nodes the first
//   selectRandom  ../random          the best of a few nodes drawn at random
//   selectByHash  ../consistent_hash the first node in the order of the pod's key that is not
//   overloaded
//
// selectFirst gets all feasible nodes with their scores. The others get Candidates: the nodes that
// the pod prefers. What else a policy needs is an argument, such as random numbers (base::Rng). A
// policy may not change scores, keep state between decisions, or read the clock. The same input
// gives the same node.
#pragma once

#include <cstdint>

#include "placement/cluster_state.h"

namespace stowage::placement {

struct ScoredNode {
  NodeIndex node = kNoNode;
  std::int64_t score = 0;  // the weighted sum of all scores
  std::int64_t tie = 0;  // decides between equal sums, higher first (ScoreColumn::raw_breaks_ties)
};

}  // namespace stowage::placement
