// Gap: how far a node is from taking a pod, as far as the objects of both tell. It orders nodes and
// puts numbers behind reasons. Whether a node takes the pod is for the scheduler to say. Plain
// value; pure functions.
#pragma once

#include <vector>

#include "explain/claims.h"
#include "explain/cluster_facts.h"
#include "explain/explanation.h"

namespace stowage::explain {

// What of a pod is compared with every node, worked out once.
struct PodNeeds {
  PodNeeds(const ClusterFacts& facts, const kubeapi::Pod& pod);
  const kubeapi::Pod& pod;
  kubeapi::ResourceAmounts requests;  // with one of "pods"
  std::vector<PodClaim> claims;
};

struct Gap {
  std::vector<Shortage> lacks;
  std::vector<kubeapi::Taint> taints;                // not tolerated, that keep pods away
  std::vector<kubeapi::SelectorRequirement> labels;  // of the nodeSelector, not met
  bool affinity = false;                             // the required node affinity is not met
  std::vector<const PodClaim*> volumes;              // that cannot be used from there
  bool cordoned = false;
  bool hopeless = false;  // nothing that one could advise closes it
  double size = 0;        // roughly what closing it costs (Remedy::cost); 0: no gap is seen
};

// A change of the node closes some of it.
bool isAboutNode(const Gap& gap);

Gap gapOf(const PodNeeds& needs, const NodeFacts& node);
// As if no pod were on the node, nor anything wrong with it.
Gap gapOfEmpty(const PodNeeds& needs, const NodeFacts& node);

// A controller sets the taint while something is wrong with the node, or while it removes it.
bool isSymptom(const kubeapi::Taint& taint);

}  // namespace stowage::explain
