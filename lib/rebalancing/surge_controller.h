// SurgeController releases the pods that a budget or the eviction webhook protects during a drain.
// It gives back every released pod that neither a drain nor a move needs. A released pod carries
// all that its undo requires, so any leader can take over, in any mode.
//
//   blocking ── its turn ──► released ── a drain evicts it ──► gone
//      ▲                        │
//      └── pause ◄─ given back ─┘ at an uncordon, at the end of its turn, or for another pod
//
// Held pods have a deadline, so they never wait for a turn. Without the webhook a drain can leave
// no sign, so nodes that are only cordoned share a few short turns, after those with signs of a
// drain. Not thread safe. The context outlives it.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "rebalancing/pod_releaser.h"
#include "rebalancing/quota_shortages.h"
#include "rebalancing/surge_turns.h"

namespace stowage::rebalancing {

class SurgeCapacity;

class SurgeController {
 public:
  explicit SurgeController(DrainContext& context) : context_(context) {}

  // Call this once in each step. If it returns false, reconcile() and its snapshot are not needed.
  bool isDue(const config::StartFirstConfig& settings);
  void reconcile(const MoveRules& rules);

  // Returns whether pods are released, or still have annotations to remove.
  [[nodiscard]] bool isBusy() const {
    return summary_.has_released || summary_.has_annotated || !releaser_.sent().empty();
  }
  // Returns whether this step has released held pods. More of them are then likely to be waiting.
  [[nodiscard]] bool hasReleasedHeldPods() const { return has_released_held_pods_; }
  [[nodiscard]] const std::vector<Plan::Released>& released() const { return released_; }
  [[nodiscard]] const std::vector<Plan::Kept>& blocking() const { return blocking_; }

 private:
  // What this leader remembers about a pod while the pod is released, or its node is cordoned.
  struct PodState {
    kubeapi::PodPtr pod;
    // These describe the current release.
    std::optional<base::WallTime> released_since;
    std::optional<base::WallTime> ready_since;
    std::optional<base::WallTime> undo_since;
    bool is_scarce = false;
    bool has_yielded_enough = false;
    // These decide about the next one.
    base::WallTime last_turn;
    int failed_starts = 0;
    int scale_ups = 0;
    std::optional<std::size_t> scaled_up_to;
    std::optional<base::WallTime> yields_since;
    std::optional<planning::ReleaseRefusal> refusal;
    base::WallTime refused_until;
    // These describe the last NotReleased event.
    std::optional<planning::ReleaseCause> reported;
    base::WallTime reported_at;
  };
  // The numbers of pods that could be released if a turn were free.
  struct Queue {
    int of_drains = 0;
    int of_cordons = 0;
    bool too_many_start = false;
  };

  PodState& stateOf(const kubeapi::PodPtr& pod);
  [[nodiscard]] bool servesDrain(const MoveRules& rules, const ReleasedPod& released) const;
  [[nodiscard]] bool hasNoEvictor(const MoveRules& rules, const ReleasedPod& released) const;
  void track(const MoveRules& rules, std::vector<ReleasedPod>& all);
  void findCompetitors(const MoveRules& rules, std::span<const ReleasedPod> all,
                       std::span<const BlockingPod> blocking);

  void releaseHeld(const MoveRules& rules);
  void sortByTurn(std::vector<BlockingPod>& blocking);
  std::optional<planning::ReleaseRefusal> whyWaits(const MoveRules& rules,
                                                   const kubeapi::PodPtr& pod,
                                                   SurgeCapacity& capacity);
  Queue releaseBlocking(const MoveRules& rules, std::span<const ReleasedPod> all,
                        std::vector<BlockingPod>& blocking);
  void report(BlockingPod& blocking);
  void recordNotReleased(const kubeapi::PodPtr& pod, const planning::ReleaseRefusal& refusal);

  [[nodiscard]] bool isOverdue(const ReleasedPod& released) const;
  [[nodiscard]] std::optional<GiveBack> whyEnds(const MoveRules& rules, const ReleasedPod& released,
                                                const Turn& turn, const Queue& queue) const;
  Plan::Released review(const MoveRules& rules, const ReleasedPod& released, Queue& queue);

  DrainContext& context_;
  PodReleaser releaser_{context_};
  DrainSummary summary_;
  DrainSigns signs_;
  QuotaShortages shortages_;
  base::WallTime now_{};
  base::SteadyTime next_reconcile_{};
  base::WallTime last_release_{};
  bool has_released_held_pods_ = false;
  std::map<Symbol, PodState> pods_;  // The key is the UID.
  std::map<Symbol, base::WallTime> last_turn_by_node_;

  // The last result of surgePodsInTheWay(), and the pods for which it was computed.
  std::map<Symbol, kubeapi::PodPtr> in_the_way_;
  std::vector<kubeapi::PodPtr> compared_pods_;
  base::WallTime compared_at_{};

  std::vector<Plan::Released> released_;
  std::vector<Plan::Kept> blocking_;
};

}  // namespace stowage::rebalancing
