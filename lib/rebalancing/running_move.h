// RunningMove: follows one pod from its eviction until its replacement is ready. Not thread safe.
#pragma once

#include <optional>
#include <string>
#include <unordered_set>

#include "rebalancing/move_rules.h"
#include "rebalancing/plan.h"

namespace stowage::rebalancing {

class RunningMove {
 public:
  // `rules` are from before the eviction. `move` outlives this.
  RunningMove(Plan::Move& move, const MoveRules& rules);

  struct Progress {
    Phase phase = Phase::kRunning;  // kSkipped: the workload no longer wants the pod
    kubeapi::PodPtr replacement;    // null: there is none yet
    std::string why;                // of kFailed
  };
  Progress observe(const MoveRules& rules);

  [[nodiscard]] Plan::Move& move() const { return *move_; }
  [[nodiscard]] std::size_t podsBefore() const { return known_.size(); }

 private:
  [[nodiscard]] kubeapi::PodPtr findReplacement(const MoveRules& rules) const;
  [[nodiscard]] std::string whyFailed(const MoveRules& rules,
                                      const kubeapi::Pod* replacement) const;

  Plan::Move* move_;
  base::WallTime began_;
  std::unordered_set<Symbol> known_;  // uids of the workload's pods at that time
  std::optional<base::WallTime> ready_since_;
  std::optional<base::WallTime> last_placed_;  // when a replacement was last seen on a node
};

}  // namespace stowage::rebalancing
