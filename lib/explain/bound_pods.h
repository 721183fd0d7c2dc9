// The parts of explain() for pods that have, or had, a node. Each sets outcome, node and sentence.
#pragma once

#include "explain/explain.h"

namespace stowage::explain {

// Why the pod is on its node: how the scheduler would decide about it today.
void explainPlaced(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                   const kubeapi::PodPtr& pod, Explanation& out);
// False: the pod, which has a node, is not in the phase Pending.
bool explainNotStarted(const ClusterFacts& facts, const kubeapi::Pod& pod, Explanation& out);
// Names the pod that preempts this one, and other nodes on which preemption would have helped.
// False: no scheduler preempts the pod.
bool explainVictim(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                   const kubeapi::PodPtr& pod, Explanation& out);

// The pod as if it had just been created.
kubeapi::PodPtr asPending(const kubeapi::Pod& pod);

}  // namespace stowage::explain
