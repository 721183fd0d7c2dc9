// Witness observes the pods of a scenario, and records which other nodes each pod could have used.
// This shows whether a bad outcome (a "harm") was avoidable, or would occur with any bin packing.
// Witness uses none of the scheduler's logic. The Player must outlive the Witness.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "scenarios/player.h"

namespace stowage::scenarios {

// A situation in which packing may be worse than spreading. Each situation has a row under "What
// packing costs" in docs/guides/placement.md.
struct Exception {
  std::string_view name;
  std::string_view reason;
};

class Witness {
 public:
  explicit Witness(Player& player);

  // Call this before the player plays the step.
  void beforeStep(const Scenario::Step& step);

  // These return the exception that covers the harm, or null if there is none.
  [[nodiscard]] const Exception* whyPending(const kubeapi::PodPtr& pod) const;
  [[nodiscard]] const Exception* whyOnOneNode(std::size_t workload) const;
  // Returns whether the workload's latest pod joined the zone of all other replicas, although it
  // fitted on a non-empty node in another zone.
  [[nodiscard]] bool missedAZone(std::size_t workload) const {
    return missed_zone_.contains(workload);
  }

 private:
  struct Pod {
    kubeapi::PodPtr object;
    std::size_t workload = 0;
    Size size;
    // This pod fitted elsewhere, but took capacity from a pod that can run only on this node.
    bool is_in_the_way = false;
  };
  struct Node {
    kubeapi::NodePtr object;
    Size usable;
    Size free;  // Terminating pods still occupy capacity.
    std::vector<Pod> pods = {};
    // The pods that can run only on this node, by name. Stopped pods remain in this map.
    std::map<Symbol, Pod> dependents = {};
    bool is_lost = false;
  };

  [[nodiscard]] Pod podOf(const kubeapi::PodPtr& object) const;
  [[nodiscard]] const Scenario::Workload& workloadOf(const Pod& pod) const;
  [[nodiscard]] Symbol nameOf(const Pod& pod) const;
  [[nodiscard]] bool isWorkload(const Pod& pod) const;
  [[nodiscard]] const Node* volumeNodeOf(const Pod& pod) const;
  [[nodiscard]] std::vector<const Node*> allowedNodes(const Pod& pod,
                                                      const Node* volume_node) const;
  [[nodiscard]] bool wouldDependOn(const Pod& pod, const Node& node) const;
  [[nodiscard]] bool fits(const Pod& pod, const Node& node) const;
  [[nodiscard]] static bool wouldStarve(const Pod& pod, const Node& node);
  [[nodiscard]] bool leavesRoom(const Pod& pod, const Node& node) const;
  [[nodiscard]] std::set<const Node*> nodesOfSiblings(const Pod& pod) const;
  void onPodChange(const ModelCluster::PodChange& change);
  void onBinding(Pod pod, Node& node);
  void findDependents();

  Player& player_;
  std::map<Symbol, Node> nodes_;
  std::map<Symbol, std::size_t> workloads_;  // The key is the value of the label `app`.
  std::map<Symbol, const Node*> volumes_;    // The node for which each claim was provisioned.
  std::map<std::size_t, int> replicas_;      // The last nonzero replica count of each workload.
  // The workloads whose latest pod was placed on the node or zone of all other replicas, although
  // it fitted elsewhere.
  std::set<std::size_t> missed_node_;
  std::set<std::size_t> missed_zone_;
  // The workloads with stopped pods that the scheduler cannot know about.
  std::set<std::size_t> forgotten_;
};

}  // namespace stowage::scenarios
