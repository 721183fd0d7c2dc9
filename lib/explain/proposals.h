// Finds the least harmful changes that would make a pod fit. Each proposal is tested: after its
// changes, the simulated scheduler chooses a node for the pod.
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
  // The least harmful proposal comes first. No two make the same kinds of changes.
  std::vector<Proposal> proposals;
  // Says whether the unchanged pod fits on a copy of an existing node, which is what an autoscaler
  // would add. The text is empty if it fits on no such node.
  HelpVerdict autoscaler;
  bool changes_template = false;  // At least one proposal changes the pod's template.
};

// The pod must be pending, and `now` is the result of inspecting it. All changes to the cluster are
// undone.
Advice findProposals(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                     const kubeapi::PodPtr& pod, const scheduling::PodInspection& now,
                     const Cause& cause);

// Finds the proposal for a member of a gang. `now` is about the member `rejected`. A remedy for one
// pod on one node cannot start a gang, so the only proposal is a number of new nodes.
Advice findNodesForGang(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                        const kubeapi::PodPtr& pod, const kubeapi::Pod& rejected,
                        const scheduling::PodInspection& now);

}  // namespace stowage::explain
