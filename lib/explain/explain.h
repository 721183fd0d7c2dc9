// Explains why a pod is on its node or fits on none, and what would help. It runs the scheduler's
// own code in a VirtualCluster, so it decides as the real scheduler does. It works for the pods of
// any scheduler. Call it on the thread that owns the cluster. All changes to the cluster are
// undone.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "explain/cluster_facts.h"
#include "explain/explanation.h"
#include "simulation/virtual_cluster.h"
#include "snapshot/snapshot.h"

namespace stowage::explain {

// With kSentence, only the outcome, the node and the sentence are reliable, and the search for
// proposals is skipped.
enum class Depth : std::uint8_t { kSentence, kAll };

struct ExplainOptions {
  // Names the scheduler that is simulated. It is empty if that is the pod's own scheduler.
  std::string judged_by;
  // The schedulers that are known to run, even if no pod shows a sign of them.
  std::vector<std::string> schedulers;
  base::WallTime now = {};  // The time at which the objects were read.
  Depth depth = Depth::kAll;
};

// The cluster and the facts have been made from the same objects, and the pod is one of them.
Explanation explain(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                    const kubeapi::PodPtr& pod, const ExplainOptions& options = {});

struct SnapshotOptions {
  bool as_kube = false;     // Use kube-scheduler's default profile for every pod.
  bool from_files = false;  // Files may hold only a part of the cluster.
};

// Runs explain() in a VirtualCluster that it builds from a snapshot. It uses the profile of each
// pod's scheduler if the snapshot has it, and warns about missing input. The snapshot must outlive
// this object.
class SnapshotExplainer {
 public:
  SnapshotExplainer(const snapshot::Snapshot& snapshot, const SnapshotOptions& options)
      : snapshot_(snapshot), options_(options), facts_(snapshot.objects, snapshot.features) {}
  // The pod must be part of the snapshot.
  Explanation explainPod(const kubeapi::PodPtr& pod, Depth depth = Depth::kAll);

 private:
  simulation::VirtualCluster& clusterOf(const std::string& scheduler);

  const snapshot::Snapshot& snapshot_;
  const SnapshotOptions options_;
  const ClusterFacts facts_;
  std::string scheduler_;  // The name of the scheduler that cluster_ simulates.
  std::unique_ptr<simulation::VirtualCluster> cluster_;
};

// Explains a single pod. The snapshot must hold the whole cluster.
Explanation explain(const snapshot::Snapshot& snapshot, const kubeapi::PodPtr& pod, bool as_kube);

}  // namespace stowage::explain
