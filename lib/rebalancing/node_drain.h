// NodeDrain: carries out one step of a plan. Each call looks at the cluster again. Not thread safe.
//
//   Pending ─ rules, reservations, dry runs ─► Running ─ all replacements are ready ─► Succeeded
//      ├─ the plan is outdated ─► Skipped         └─ anything else ─► Failed
//      └─ a dry run is refused ─► Failed
//
// After a failure no more pods are evicted. Moves under way keep their targets until they end.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "rebalancing/cluster.h"
#include "rebalancing/reporter.h"
#include "rebalancing/running_move.h"

namespace stowage::rebalancing {

// What the drains of one rebalancer share. It outlives them.
struct DrainContext {
  Cluster& cluster;
  const base::Clock& clock;
  Reporter reporter;
  History history = {};
  std::vector<kubeapi::PodPtr> moving = {};  // the pods of all running moves
  base::SteadyTime fresh_until = {};         // later, no eviction may rest on the present rules
  std::string outage = {};                   // why the last dry run could succeed for no pod
};

class NodeDrain {
 public:
  NodeDrain(Plan::Step& step, DrainContext& context) : step_(step), context_(context) {}

  [[nodiscard]] const Plan::Step& step() const { return step_; }
  [[nodiscard]] std::size_t pendingMoves() const;

  // Follows the moves under way. Call it for all drains before act().
  void observe(const MoveRules& rules);
  // Reserves or evicts, if it can. `is_first`: all earlier steps of the plan have ended.
  void act(const MoveRules& rules, bool is_first);
  // Evicts no more pods, through no fault of the node.
  void stop(const std::string& why);

 private:
  struct Obstacle {
    std::string why;
    bool may_pass = false;  // such as a budget that has not seen the last replacement yet
  };
  [[nodiscard]] std::optional<Obstacle> obstacle(const MoveRules& rules) const;
  [[nodiscard]] bool waitsForAnotherMove(const MoveRules& rules, const kubeapi::Pod& pod) const;
  void skipPodsThatLeft(const MoveRules& rules);
  void start(const MoveRules& rules, bool is_first);
  bool dryRun(const MoveRules& rules, const kubeapi::Pod& pod);
  void evictAll(const MoveRules& rules);
  // Returns what it waits for; "": the move has begun, or the drain has failed.
  std::string evict(const MoveRules& rules, Plan::Move& move);
  void endMove(const MoveRules& rules, const RunningMove& running,
               const RunningMove::Progress& progress);
  void finish(const MoveRules& rules);

  void wait(const MoveRules& rules, const std::string& why);
  void giveUp(const MoveRules& rules, const std::string& why);
  Backoff& failFor(const MoveRules& rules, const kubeapi::Pod& pod, const std::string& why);
  void release(const Plan::Move& move);
  void releaseNode();

  Plan::Step& step_;
  DrainContext& context_;
  kubeapi::NodePtr node_;  // when it started
  std::vector<RunningMove> running_;
  bool stopped_ = false;
  std::optional<base::SteadyTime> waits_since_;
  base::SteadyTime retry_at_{};
  base::SteadyTime last_eviction_{};
};

}  // namespace stowage::rebalancing
