// The parts of explain() for pods that have, or had, a node. Each sets outcome, node and sentence.
#pragma once

#include "explain/explain.h"

namespace stowage::explain {

// Explains why the pod is on its node, by simulating how it would be scheduled today.
void explainPlaced(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                   const kubeapi::PodPtr& pod, Explanation& out);
// Explains a bound pod in the phase Pending. Returns false for any other phase.
bool explainNotStarted(const ClusterFacts& facts, const kubeapi::Pod& pod, Explanation& out);
// Names the pod that preempts this one, and other nodes on which preemption would have helped.
// Returns false if the pod is not being preempted.
bool explainVictim(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                   const kubeapi::PodPtr& pod, Explanation& out);

// Returns a copy of the pod without its node and status, as if it had just been created.
kubeapi::PodPtr asPending(const kubeapi::Pod& pod);

}  // namespace stowage::explain
