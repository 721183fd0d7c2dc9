// RunningMove: follows one pod until it is evicted and its replacement is ready. Not thread safe.
//
//   evicted ─ the replacement is ready ─► kReplaced
//      └─ moveTimeout ─► kFailed
//   released ─ the replacement is ready ─► availableReplacement() ─ the pod ends ─► kReplaced
//      └─ moveTimeout ─► kUndone, and SurgeController gives the pod back
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_set>

#include "rebalancing/in_flight_moves.h"
#include "rebalancing/plan.h"

namespace stowage::rebalancing {

class RunningMove {
 public:
  // `rules` are from before the eviction or release. `move` outlives this.
  RunningMove(Plan::Move& move, const MoveRules& rules);

  struct Progress {
    enum class Outcome : std::uint8_t {
      kInProgress,
      kReplaced,
      kUnwanted,
      kNotEvicted,
      kFailed,
      // Only the move of a released pod can end in the remaining ways.
      kUndone,
      kCancelled,  // The workload is not the cause, so it gets no backoff.
      kRemovedByOthers,
    };
    Outcome outcome = Outcome::kInProgress;
    kubeapi::PodPtr replacement = {};  // null: there is none yet
    std::string why = {};              // of kFailed, kUndone and kCancelled
    bool evict_first = false;          // After kUndone, the next move should not start first.
  };
  Progress observe(const MoveRules& rules, const InFlightMoves& open);

  [[nodiscard]] Plan::Move& move() const { return *move_; }
  // The pod is released, and has not been seen to terminate.
  [[nodiscard]] bool isReleased() const { return is_released_; }
  // Returns null until observe() finds that the released pod may be evicted.
  [[nodiscard]] const kubeapi::PodPtr& availableReplacement() const {
    return available_replacement_;
  }
  void evictionSent() { eviction_sent_ = true; }

 private:
  Progress observeRelease(const MoveRules& rules, const InFlightMoves& open,
                          const kubeapi::PodPtr& pod);
  // Returns whether the replacement has been ready for long enough.
  bool followReadiness(const MoveRules& rules, const InFlightMove& record,
                       const kubeapi::Pod* replacement);
  [[nodiscard]] kubeapi::PodPtr findReplacement(const MoveRules& rules) const;
  [[nodiscard]] std::string whyFailed(const MoveRules& rules,
                                      const kubeapi::Pod* replacement) const;
  bool isUnwanted(const MoveRules& rules, const InFlightMoves& open,
                  const kubeapi::Pod* replacement);

  Plan::Move* move_;
  base::WallTime began_;
  // This is fixed at the start, so that no edit of the pod or its controller can extend the move.
  base::WallTime deadline_;
  std::unordered_set<Symbol> known_;  // The UIDs of the workload's pods when the move began.
  std::optional<base::WallTime> ready_since_;
  bool was_placed_ = false;  // the last replacement that was seen had a node
  std::optional<base::WallTime> unwanted_since_;
  bool is_released_;
  bool shows_release_ = false;  // A snapshot has shown the pod as released.
  bool was_created_ = false;    // A snapshot has shown a replacement.
  bool was_ready_ = false;      // A snapshot has shown a ready replacement.
  bool eviction_sent_ = false;
  kubeapi::PodPtr available_replacement_;
};

}  // namespace stowage::rebalancing
