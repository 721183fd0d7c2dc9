// NodeDistance: how far a node is from taking a pod, estimated from the facts of the filters. It
// only orders nodes: whether a node takes the pod is for the scheduler to say. Pure functions.
#pragma once

#include <vector>

#include "scheduling/framework/filter_facts.h"

namespace stowage::explain {

struct NodeDistance {
  double size = 0;          // roughly what the remedies cost (Remedy::cost)
  bool hopeless = false;    // no remedy makes the node take the pod
  bool about_node = false;  // a change of the node would bring it nearer
};

NodeDistance distanceOf(const scheduling::FilterFacts& facts);
// The size for a new node of the same kind: no pod is on it, and nothing is wrong with it.
double distanceOfNewNode(scheduling::FilterFacts facts);

std::vector<scheduling::ResourceFact> shortagesOf(const scheduling::FilterFacts& facts);

}  // namespace stowage::explain
