// Proposals: the least harmful changes that would place a pod, found by trying remedies on the
// scheduler itself. Every proposal has been tried: with its changes the scheduler takes a node.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explain/causes/causes.h"
#include "explain/cluster_facts.h"
#include "explain/explanation.h"
#include "simulation/virtual_cluster.h"

namespace stowage::explain {

struct Advice {
  std::vector<Proposal> proposals;  // least harmful first, each of another kind
  // Whether one more node like those that are there takes the pod as it is: what an autoscaler
  // does. An empty text: no such node would.
  Help autoscaler;
  bool changes_template = false;  // one of the proposals does
};

// The pod has no node, and `now` is what the scheduler says of it. The cluster is the same
// afterwards.
Advice findProposals(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                     const kubeapi::PodPtr& pod, const scheduling::PodInspection& now,
                     const Cause& cause);

// The same for a pod that is decided with its gang; `now` is about the member `rejected`. A remedy
// for one pod on one node starts no gang, so the only proposal is a number of new nodes.
Advice findNodesForGang(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                        const kubeapi::PodPtr& pod, const kubeapi::Pod& rejected,
                        const scheduling::PodInspection& now);

}  // namespace stowage::explain
