// Estimates from the filters' results how much must change before a pod fits on a node. The
// estimate only chooses the nodes to try, and the simulation decides whether the pod fits. The
// functions are pure.
#pragma once

#include <vector>

#include "scheduling/framework/filter_facts.h"

namespace stowage::explain {

struct NodeDistance {
  double size = 0;                 // An estimate of the remedies' total Remedy::cost.
  bool hopeless = false;           // No remedy can make the pod fit on the node.
  bool node_change_helps = false;  // A cordon, a taint or a label is in the way.
};

NodeDistance distanceOf(const scheduling::FilterFacts& facts);
// Returns NodeDistance::size for an empty, healthy node of the same kind.
double distanceOfNewNode(scheduling::FilterFacts facts);

std::vector<scheduling::ResourceFact> shortagesOf(const scheduling::FilterFacts& facts);

}  // namespace stowage::explain
