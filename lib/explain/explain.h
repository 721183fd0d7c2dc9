// explain(): why a pod is where it is, or what keeps it from every node, and what would help. The
// answers come from the scheduler in a VirtualCluster, so they are what the real one decides. Works
// for pods of any scheduler. Belongs to the thread of the cluster, which is the same afterwards.
#pragma once

#include <string>
#include <vector>

#include "explain/cluster_facts.h"
#include "explain/explanation.h"
#include "simulation/snapshot.h"
#include "simulation/virtual_cluster.h"

namespace stowage::explain {

struct ExplainOptions {
  // Whose rules the cluster's scheduler follows, if not those of the pod's own scheduler.
  std::string judged_by;
  // Scheduler names that are answered to, whatever the pods show.
  std::vector<std::string> schedulers;
  base::WallTime now = {};  // of the objects
};

// The cluster and the facts have been made from the same objects, and the pod is one of them.
Explanation explain(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                    const kubeapi::PodPtr& pod, const ExplainOptions& options = {});

// The same in a cluster of its own, by the rules of the pod's scheduler as far as the snapshot
// knows them. `as_kube`: by kube-scheduler's default profile. The pod is one of the snapshot's.
Explanation explain(const simulation::Snapshot& snapshot, const kubeapi::PodPtr& pod, bool as_kube);

}  // namespace stowage::explain
