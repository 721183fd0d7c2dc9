// InFlightMoves: counts the pods that may be missing because of moves, and says whether one more
// may go. It follows each move of the History that no drain follows: those that have failed, and
// those of former leaders. Not thread safe. Ownership: all that it refers to outlives it.
//
//   open() ─► under way ─ the workload has its pods, or wants fewer ─► closed
//               │  └─ the pod was not evicted ───────────────────────────▲
//               └─ moveTimeout, or fail() ─► failed ─ the same ──────────┘
//                                              ▲─ the replacement of a recent move is not ready
#pragma once

#include <cstddef>
#include <string>

#include "rebalancing/history_store.h"
#include "rebalancing/move_rules.h"
#include "rebalancing/reporter.h"

namespace stowage::rebalancing {

// Returns why no pod may be evicted until missing pods or nodes are back.
// `unaccounted` counts pods that may be missing, although the history does not have them.
std::optional<Stop> stopOf(const MoveRules& rules, const History& history,
                           std::size_t unaccounted = 0);

class InFlightMoves {
 public:
  InFlightMoves(Cluster& cluster, History& history, const HistoryStore& store, Reporter& reporter)
      : cluster_(cluster), history_(history), store_(store), reporter_(reporter) {}

  // Call this once for each snapshot, before the other functions.
  void observe(const MoveRules& rules);

  [[nodiscard]] std::optional<Stop> stop(const MoveRules& rules) const {
    return stopOf(rules, history_, unaccounted_);
  }
  // Returns why the next pod has to wait for a running move. Check stop() as well.
  [[nodiscard]] std::optional<Stop> whyNextWaits(const MoveRules& rules) const;
  // Describes the missing permissions, if any. Without them only one pod moves at a time.
  [[nodiscard]] std::string missingPermissions() const;
  [[nodiscard]] const std::string& refusedControllers() const { return refused_controllers_; }

  // A drain calls open() before it evicts a pod. It reports the result with cancel(), succeed(),
  // fail(), undo() or close(), and the UID of that pod.
  void open(const MoveRules& rules, const kubeapi::Pod& pod, base::WallTime now);
  void defer(const Symbol& uid);
  // The pod was certainly not evicted.
  void cancel(const Symbol& uid);
  void succeed(const MoveRules& rules, const Symbol& uid, const kubeapi::Pod& replacement);
  void fail(const MoveRules& rules, const Symbol& uid, const std::string& why);
  // The replacement was to start first, and did not. No pod is missing.
  void undo(const MoveRules& rules, const Symbol& uid, const std::string& why);
  // The workload no longer wants the pod, or still has it.
  void close(const Symbol& uid);

  [[nodiscard]] const InFlightMove& at(const Symbol& uid) const;
  // Returns whether the pod is unchanged, and no pending request can still evict it.
  [[nodiscard]] bool wasNotEvicted(const MoveRules& rules, const InFlightMove& move) const;
  // Returns whether, without the evicted pod, the workload has as many available pods as it had, or
  // as it wants.
  [[nodiscard]] bool hasDesiredReplicas(const MoveRules& rules, const InFlightMove& move) const;

  // Fails with kConflict if the API server has a newer pod or controller than the snapshot.
  [[nodiscard]] base::Status confirm(const MoveRules& rules, const kubeapi::Pod& pod) const;
  // These check only the controller, or only the pod.
  [[nodiscard]] base::Status confirm(const MoveRules& rules, const WorkloadRef& workload) const;
  [[nodiscard]] base::Status confirm(const kubeapi::Pod& pod) const;

 private:
  [[nodiscard]] base::Status confirm(const ObjectName& name, const std::string& version) const;
  // Returns true if the move has ended.
  bool follow(const MoveRules& rules, InFlightMove& move);
  void followRecent(const MoveRules& rules);
  void noteSuccess(const MoveRules& rules, const InFlightMove& move,
                   const kubeapi::Pod& replacement);
  void backOff(const MoveRules& rules, InFlightMove& move, const std::string& why);
  void noteFailure(const MoveRules& rules, InFlightMove& move, const std::string& why);

  Cluster& cluster_;
  History& history_;
  const HistoryStore& store_;
  Reporter& reporter_;
  std::string refused_controllers_;  // For example "deployments, jobs".
  std::size_t unaccounted_ = 0;      // Pods that former leaders may have evicted without a record.
};

}  // namespace stowage::rebalancing
