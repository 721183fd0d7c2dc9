// PoolTrial replaces the nodes of one pool in a SizingCluster, and tests the result. A trial passes
// if both of these hold:
//
//  - There is a placement of all pods that passes the scheduler's filters and keeps the guarantees.
//  - The scheduler itself places all pods that move, in several orders of arrival.
//
// The constructor removes today's nodes. End with accept() or restore(). Belongs to one thread. Its
// arguments outlive it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "planning/sizing/node_types.h"
#include "planning/sizing/pod_relations.h"
#include "planning/sizing/spare_capacity.h"

namespace stowage::planning {

class PoolTrial {
 public:
  using Id = SizingCluster::Id;

  // kNodeForNode and kShrink need a node count that is at most today's.
  enum class Method : std::uint8_t {
    kReplace,      // all pods are placed again
    kNodeForNode,  // each new node takes the pods of one old node
    kShrink,       // some nodes stay with their pods, and take those of the others
  };

  struct Failure {
    // In the order in which a trial meets them.
    enum class Kind : std::uint8_t { kNoNode, kReplicas, kPreference, kSpareCapacity, kScheduler };
    Kind kind;
    Id pod;
  };

  PoolTrial(SizingCluster& cluster, SpareCapacity& spare, const PodRelations& relations,
            const NodePool& pool, const NodeType& current);

  // Returns the pool's pods, including the pending pods that a new node of today's type would take.
  [[nodiscard]] const std::vector<Id>& pods() const { return pods_; }
  [[nodiscard]] std::size_t zones() const { return zones_.size(); }
  // What a node of this type leaves to pods().
  [[nodiscard]] Demand usableOn(const NodeType& type) const;

  // Returns nullopt if the trial passes.
  std::optional<Failure> run(const NodeType& type, std::size_t count, Method method);
  [[nodiscard]] double costOf(const NodeType& type, std::size_t count, Method method) const;

  // Leaves the nodes of the last trial that passed in the cluster.
  Recommendation accept(const NodeType& type, std::size_t count, Method method);
  void restore();
  // After accept(): the running pods that are evicted.
  [[nodiscard]] const std::vector<Id>& restarted() const { return restarted_; }
  // After accept(): whether a scheduler, which counts only requests, overfills a node's memory.
  [[nodiscard]] bool schedulerOverfills() const { return scheduler_overfills_; }

 private:
  enum class Strategy : std::uint8_t { kBalanced, kPacked };
  struct Zone {
    std::vector<Id> members;  // those that should stay come first
    double weight = 0;
    double load = 0;
  };

  void findDaemons();
  void findZones(const NodeType& current);
  void addPendingPods(const NodeType& current);
  // Returns the old node that each new one is modelled on.
  [[nodiscard]] std::vector<Id> modelsFor(std::size_t count, Method method) const;
  // Also places the pods that stay together. Returns one of them that does not fit, or kNone.
  Id addNodes(const NodeType& type, std::size_t count, Method method);
  void removeNodes();
  [[nodiscard]] NodeChange acceptedChange(Method method) const;
  void unplaceMoving();
  [[nodiscard]] std::vector<Id> hardestFirst(const Demand& usable) const;
  std::optional<Failure> findPlacement(const NodeType& type);
  std::optional<Failure> placeAll(const std::vector<Id>& order, const NodeType& type,
                                  Strategy strategy);
  struct Scheduled {
    Id pending = SizingCluster::kNone;
    bool overfills = false;
  };
  Scheduled schedule(SizingCluster::Scheduler scheduler);
  // Schedules on nodes that exist only during the call.
  Scheduled scheduleOn(const NodeType& type, std::size_t count, Method method,
                       SizingCluster::Scheduler scheduler);
  std::optional<std::size_t> countForKubeScheduler(const NodeType& type, std::size_t count,
                                                   Method method);

  SizingCluster& cluster_;
  SpareCapacity& spare_;
  const PodRelations& relations_;
  const NodePool& pool_;
  const SpreadRules spread_rules_;
  std::vector<Id> pods_;
  std::vector<Zone> zones_;
  std::vector<kubeapi::PodPtr> daemons_;  // one of each DaemonSet
  PodDemand overhead_;
  kubeapi::CsiNodePtr csi_;
  std::vector<Id> new_nodes_;
  std::map<Id, Id> successors_;  // the new node for each old one whose pods stay together
  std::vector<Id> moving_;       // the other pods
  std::vector<Id> restarted_;
  std::vector<Id> passed_targets_;  // in the order of moving_
  bool scheduler_overfills_ = false;
};

}  // namespace stowage::planning
