// DrainSimulator moves all pods off one node of a Layout, or none if any move would break a
// constraint. Belongs to one thread. Ownership: the layout and the constraints outlive it.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "planning/search/plan_constraints.h"

namespace stowage::planning {

// How the target of a pod is chosen.
enum class TargetChoice : std::uint8_t {
  kScheduler,      // by the scheduler, as after kubectl drain
  kTightest,       // the node with the least free capacity left
  kBalanced,       // the node that loses the least capacity for average pods
  kPreferredOnly,  // only the node of setPreferredTargets()
};

struct Drain {
  NodeId node = kNoNode;
  std::vector<std::pair<PodId, NodeId>> moves = {};
};

class DrainSimulator {
 public:
  DrainSimulator(Layout& layout, PlanConstraints& constraints);

  // Sets the node that is tried first for each pod, or kNoNode. An empty list clears them.
  void setPreferredTargets(std::vector<NodeId> targets) { preferred_targets_ = std::move(targets); }
  // Returns the target of each pod that has moved, and kNoNode for the others.
  [[nodiscard]] std::vector<NodeId> places() const;

  // Closes and empties the node. If that fails, the layout is unchanged. Messages are slow to
  // build, so the blocker has one only on request.
  tl::expected<Drain, Blocker> drain(NodeId node, TargetChoice targets, bool with_message = false);
  // Moves the pods back and reopens the node.
  void undo(const Drain& drain);
  // Returns false if no other node takes the pod.
  bool tryMove(PodId pod, TargetChoice targets);

  // For each of kPlatform and kJobNode, a node that the scheduler would have selected.
  std::map<Cause, NodeId> takeSkippedTargets() { return std::exchange(skipped_targets_, {}); }

 private:
  struct Target {
    NodeId node;
    std::int64_t affinity_gain;
  };
  enum class Closed : std::uint8_t { kToPod, kOrCordoned, kOrCrowded };  // closedFor(), and more
  using Found = tl::expected<Target, Refusal>;

  // These functions expect a pod that Layout::lift() has taken off its node.
  Found find(PodId pod, TargetChoice targets, bool with_message);
  Found checked(PodId pod, NodeId node);
  Found byScheduler(PodId pod);
  Found byFit(PodId pod, TargetChoice targets);
  [[nodiscard]] double costOf(const Layout::Pod& pod, NodeId node, TargetChoice targets) const;
  [[nodiscard]] std::vector<scheduling::NodeFilterResult> closedNodes(PodId pod,
                                                                      Closed which) const;
  Refusal whyNoTarget(PodId pod);

  std::optional<Blocker> findBrokenAffinity(const Drain& drain);
  bool fitsWhereItIs(PodId pod);

  Layout& layout_;
  PlanConstraints& constraints_;
  std::vector<double> per_mean_pod_;  // of each of RoomIndex::resources(); 0: none is requested
  std::vector<std::vector<PodId>> dependents_;  // the pods with required affinity, by workload
  std::vector<NodeId> preferred_targets_;
  std::map<Cause, NodeId> skipped_targets_;
};

}  // namespace stowage::planning
