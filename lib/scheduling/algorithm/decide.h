// decide(): the scheduling algorithm. A view of the cluster and a pod go in, a Decision comes out.
// It uses cached filter results and tries placements on the cache, but it sends, queues, writes and
// reports nothing. Preemption starts at a random node, and plugin Random draws by the pod's UID.
//
//   PreFilter ─► nominated node ─► Filter ─► Score ─► SelectedNode
//       │ rejects the pod            │ no node fits
//       ▼                            ▼
//   Unschedulable                PostFilter ─► Preempt, or Unschedulable
//
// If the pod has a nominated node and still fits there, that node is selected without the others.
// If a step needs an answer of HTTP extenders first, the decision ends there with AskExtenders.
// Source of the semantics: kube-scheduler schedule_one.go (schedulePod), v1.36.3.
#pragma once

#include <span>

#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/algorithm/decision.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::scheduling {

// The arguments of one call of decide(). The struct owns nothing.
struct PodToPlace {
  const kubeapi::Pod& pod;
  // Identifies the pod's requests and constraints in the profile's table of shapes.
  ShapeId shape = kNoShape;
  // Nodes on which a binding plugin failed for the pod. All other feasible nodes go first.
  std::span<const Symbol> failed_nodes = {};
  // This is null if no extender has been asked in this attempt.
  const ExtenderAnswers* answers = nullptr;
  // Inspection sets this to evaluate all nodes, even if the nominated node fits or preemption has
  // found enough candidates.
  bool every_node = false;
  // If set, this node is tried first instead of the nominated node. Moves and gangs use it.
  const Symbol* reserved_node = nullptr;
  const GangAttempt* gang = nullptr;
};

Decision decide(ClusterView& view, ProfileRunner& profile, const PodToPlace& pod);

}  // namespace stowage::scheduling
