// What happens when nodes are removed, and which nodes can go. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "simulation/evacuation.h"
#include "simulation/progress.h"

namespace stowage::simulation {

struct Removal {
  std::vector<Move> moves;          // of all pods that move, node by node
  std::vector<Obstacle> obstacles;  // a drain would stop at these pods
  std::size_t unplaced = 0;         // moves without a new node
};
// All of `nodes` are cordoned, then drained one after another. An error names a node that is not
// there. `policy`: as for optionsFor().
base::Result<Removal> removeNodes(const Snapshot& snapshot, const std::vector<Symbol>& nodes,
                                  const Policy* policy, const Progress& progress = {});

struct RemovalPlan {
  struct Step {
    Symbol node;
    std::vector<Move> moves;  // each pod has found another node
  };
  struct Kept {
    Symbol node;
    std::string why;
  };
  // First cordon all of these nodes, then drain them in this order: each pod moves at most once.
  std::vector<Step> steps;
  std::vector<Kept> kept;  // the other nodes, in the order in which they were looked at
  std::size_t moves = 0;
};
// As many nodes as possible, the emptiest first, so that all pods find another node and no
// PodDisruptionBudget is broken. Nodes of the control plane stay.
RemovalPlan planRemovals(const Snapshot& snapshot, const Policy* policy,
                         const Progress& progress = {});

}  // namespace stowage::simulation
