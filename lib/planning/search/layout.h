// Layout: which pod runs on which node while a plan is sought. Pods move in the cache of a
// scheduler, so its own filters and scores judge them, and every move can be taken back. Nodes and
// pods are numbered by their names. Belongs to one thread. Ownership: the scope outlives it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "planning/cost/saving.h"
#include "planning/rules/replica_spreads.h"
#include "planning/search/evacuation.h"
#include "planning/search/room_index.h"
#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::planning {

using NodeId = placement::NodeIndex;
using PodId = std::uint32_t;
using placement::kNoNode;

class Layout {
 public:
  struct Node {
    kubeapi::NodePtr object;
    Place place;
    double cost = 0;
    Symbol platform;
    Symbol kind;                     // pods move only between nodes of one kind
    bool is_usable = true;           // it is ready, stays, and all its pods are known
    bool takes_pods = true;          // A plan may move pods to this node.
    bool ends_when_empty = false;    // an autoscaler would remove it then
    bool is_closed = false;          // the plan empties it
    std::vector<PodId> pods = {};    // Excludes DaemonSet and static pods.
    std::size_t own_pods = 0;        // The number of pods before any move.
    bool has_only_jobs = false;      // at the start; such a node also ends when empty
    std::int64_t excess_memory = 0;  // what all its pods use beyond their requests
  };
  struct Pod {
    kubeapi::PodPtr read;
    NodeId home = kNoNode;
    NodeId node = kNoNode;
    double size = 0;                      // the price of its requests
    std::vector<std::int64_t> amounts{};  // The requests, as RoomIndex::amountsOf() returns them.
    // The memory that it uses beyond its request, and beyond the request of its replacement.
    std::int64_t excess_at_home = 0;
    std::int64_t excess_elsewhere = 0;
    bool of_job = false;
    // Its replacement must start first, and has a rule that may conflict with the old pod.
    bool may_block_replacement = false;
    // Its filters depend only on free resources and on the anti-affinity of other pods.
    bool needs_only_room = false;
    PodSpread* spread = nullptr;  // null: it has no controller, or has only just been placed
    scheduling::ProfileRunner* profile = nullptr;
    scheduling::ShapeId shape = scheduling::kNoShape;
    // The cache holds `running` on the original node, and `replacement` on any other.
    kubeapi::PodPtr running = {};
    std::shared_ptr<const scheduling::ResolvedRequests> running_requests = {};
    kubeapi::PodPtr replacement = {};

    [[nodiscard]] std::int64_t excessOn(NodeId id) const {
      return id == home ? excess_at_home : excess_elsewhere;
    }
    [[nodiscard]] const scheduling::Shape& shapeOf() const { return profile->shapes().at(shape); }
    [[nodiscard]] scheduling::Attempt attempt() const { return {*replacement, shape}; }
  };

  // Begins by placing the pending pods, and those of unready or draining nodes.
  Layout(const SavingScope& scope, const scheduling::Profile& profile);

  [[nodiscard]] const std::vector<Move>& waiting() const { return waiting_; }
  [[nodiscard]] const std::vector<Node>& nodes() const { return nodes_; }
  [[nodiscard]] const std::vector<Pod>& pods() const { return pods_; }
  [[nodiscard]] const scheduling::ClusterView& view() const { return *view_; }
  [[nodiscard]] const placement::ClusterState& state() const { return view_->cache.state(); }
  // The free capacity of the nodes that are usable and not closed.
  [[nodiscard]] const RoomIndex& room() const { return *room_; }
  [[nodiscard]] std::vector<PodId> largestFirst(std::vector<PodId> pods) const;
  // Takes a pod off its node until drop() or move().
  void lift(PodId pod);
  // Places a lifted pod temporarily: only filters and scores see it there.
  void drop(PodId pod, NodeId node);
  void liftFrom(PodId pod, NodeId node);
  // move() places a lifted pod. moveBack() lifts the pod first.
  void move(PodId pod, NodeId to);
  void moveBack(PodId pod, NodeId to);

  void setClosed(NodeId node, bool closed);
  // Returns all pods to their original nodes, and opens all nodes. With `cordons`, the scheduler
  // forgets earlier arrivals and sees closed nodes as cordoned.
  void reset(bool cordons);

  // Prepares filter() for a lifted pod. Returns false if no node can take it.
  bool prepare(PodId pod);
  [[nodiscard]] placement::Fit filter(PodId pod, NodeId node) const;

  // The work so far, in units of about one move. Unlike time, it is the same in every run.
  [[nodiscard]] std::size_t effort() const { return effort_; }
  void spend(std::size_t effort) { effort_ += effort; }

 private:
  void addNodes(const SavingScope& scope);
  void addPods(const SavingScope& scope);
  bool addUsage(const SavingScope& scope);
  void indexRoom(const scheduling::Prices& prices, bool counts_usage);
  void updateRoom(NodeId node);

  const snapshot::ClusterObjects objects_;  // `evacuation_` refers to them.
  Evacuation evacuation_;
  std::vector<Move> waiting_;
  const scheduling::ClusterView* view_ = nullptr;
  std::vector<Node> nodes_;
  std::vector<Pod> pods_;
  ReplicaSpreads spreads_;
  std::unique_ptr<RoomIndex> room_;
  std::vector<scheduling::ProfileRunner*> profiles_;
  bool cordons_ = false;
  std::size_t effort_ = 0;
};

}  // namespace stowage::planning
