// SizingCluster is a scheduler's cache in which nodes can be replaced and pods moved, so that a
// trial costs only as much as its pool is large. The scheduler's own plugins judge each placement.
// Belongs to one thread. The scope outlives it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "planning/rules/replica_spreads.h"
#include "planning/sizing/node_pool.h"
#include "planning/sizing/pod_demand.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::planning {

class SizingCluster {
 public:
  // Nodes and pods are referred to by their positions in nodes() and pods().
  using Id = std::size_t;
  static constexpr Id kNone = SIZE_MAX;

  struct Node {
    kubeapi::NodePtr object;
    Place place;
    Symbol platform;
    const NodePool* pool = nullptr;
    bool is_usable = true;                            // it is ready, and all its pods are known
    placement::NodeIndex index = placement::kNoNode;  // in the cache, unless it was removed
    Demand unrequested = {};
    Demand unused = {};         // The free capacity if each pod takes PodDemand::expected.
    std::vector<Id> pods = {};  // without DaemonSet and static pods
    kubeapi::NodePtr cordoned = {};

    [[nodiscard]] bool exists() const { return index != placement::kNoNode; }
  };
  struct Pod {
    kubeapi::PodPtr object;
    PodDemand demand;
    scheduling::ShapeId shape = scheduling::kNoShape;
    Id home = kNone;  // kNone if it is pending, or its node has failed
    Id node = kNone;
    PodSpread* spread = nullptr;  // null without a home or a controller
  };
  enum class Scheduler : std::uint8_t { kStowage, kKubeScheduler };

  SizingCluster(const SavingScope& scope, std::span<const NodePool> pools);

  [[nodiscard]] const SavingScope& scope() const { return scope_; }
  [[nodiscard]] const PodDemands& demands() const { return demands_; }
  // Today's nodes come first, in the order of the scope.
  [[nodiscard]] const std::vector<Node>& nodes() const { return nodes_; }
  [[nodiscard]] const std::vector<Pod>& pods() const { return pods_; }
  // Counts the steps so far. Unlike time, it is the same in every run.
  [[nodiscard]] std::size_t effort() const { return effort_; }

  // `daemons` are examples of the pods that come with the node, and `overhead` is their sum.
  Id addNode(const kubeapi::NodePtr& node, const kubeapi::CsiNodePtr& csi, const NodePool& pool,
             std::span<const kubeapi::PodPtr> daemons, const PodDemand& overhead);
  // Undoes the last addNode(). The node must be empty.
  void removeLastNode();
  void setExists(Id node, bool exists);
  void setCordoned(Id node, bool cordoned);

  void place(Id pod, Id node);
  // Does nothing if the pod has no node.
  void unplace(Id pod);

  // Must precede passesFilters() for a pod without a node. Returns false if no node can take it.
  bool prepare(Id pod);
  [[nodiscard]] bool passesFilters(Id pod, Id node) const;
  [[nodiscard]] bool selects(Id pod, Id node) const;

  // Lets a scheduler place the pods in this order. Returns a pod that stays pending, or kNone.
  Id schedule(std::vector<Id> pods, Scheduler scheduler);

 private:
  void addPod(const kubeapi::PodPtr& object, Id home);
  void count(const PodDemand& demand, Id node);

  const SavingScope& scope_;
  const PodDemands demands_;
  simulation::VirtualCluster cluster_;
  scheduling::ClusterCache& cache_;
  scheduling::ProfileRunner& stowage_;
  scheduling::ProfileRunner& kube_scheduler_;
  std::vector<Node> nodes_;
  std::vector<Pod> pods_;
  std::unordered_map<placement::NodeIndex, Id> by_index_;
  ReplicaSpreads spreads_;
  std::size_t effort_ = 0;
};

// Calls `try_place` for each pod, and again for those that failed while others succeed: a pod may
// have to wait for another because of affinity or spreading. Returns a pod that is left, or kNone.
template <typename TryPlace>
SizingCluster::Id placeInPasses(const SizingCluster& cluster, std::vector<SizingCluster::Id> pods,
                                const TryPlace& try_place) {
  while (!pods.empty()) {
    std::vector<SizingCluster::Id> waiting;
    for (const SizingCluster::Id pod : pods) {
      if (try_place(pod)) continue;
      if (!snapshot::dependsOnOtherPods(*cluster.pods()[pod].object)) return pod;
      waiting.push_back(pod);
    }
    if (waiting.size() == pods.size()) return waiting.front();
    pods = std::move(waiting);
  }
  return SizingCluster::kNone;
}

}  // namespace stowage::planning
