// Finds the pods that could leave a full node, to make room for a pod that can run only there.
#pragma once

#include <functional>
#include <vector>

#include "explain/causes/causes.h"
#include "explain/node_distance.h"

namespace stowage::explain {

// Returns the pods whose move would help. Those that free most of the missing capacity come first.
// Ties go to the lower priority, and then to the smaller pod.
std::vector<kubeapi::PodPtr> podsInTheWay(const NodeFacts& node,
                                          const std::vector<Shortage>& lacks);

struct NeighbourMove {
  kubeapi::PodPtr pod;
  Symbol to;      // A node on which its replacement fits.
  Remedy remedy;  // It has the changes of the objects, but no text.
};

// Says whether a pod may move in addition to the others.
using MayMove = std::function<bool(const kubeapi::Pod&, const std::vector<NeighbourMove>& others)>;

// Returns no moves if `max_moves` cannot free enough capacity. Local data, opt-outs and budgets
// always keep a pod.
std::vector<NeighbourMove> neighboursToMove(const StuckPod& stuck, const NodeFacts& node,
                                            const std::vector<Shortage>& lacks,
                                            const MayMove& may_move, std::size_t max_moves);

}  // namespace stowage::explain
