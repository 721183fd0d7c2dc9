// SurgeController gives turns at having a surge pod to the pods whose budget blocks a drain.
//
//   blocking ── its turn ──► released ── a drain evicts it ──► gone
//      ▲                        │
//      └── pause ◄─ given back ─┘ at an uncordon, at the end of its turn, or for another pod
//
// Without the webhook a drain can leave no sign, so nodes that are only cordoned share a few short
// turns, after those with signs of a drain. Not thread safe. Its arguments outlive it.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "drains/blocking_pods.h"
#include "drains/pod_releaser.h"
#include "drains/quota_shortages.h"
#include "drains/release_roles.h"
#include "drains/surge_turns.h"

namespace stowage::drains {

class SurgeCapacity;

class SurgeController {
 public:
  SurgeController(PodReleaser& releaser, const DrainSummary& summary, const DrainSigns& signs)
      : releaser_(releaser), summary_(summary), signs_(signs) {}

  // The numbers of pods that could be released if a turn were free.
  struct Queue {
    int of_drains = 0;
    int of_cordons = 0;
    bool too_many_start = false;
  };
  // Starts the turns that are due. Call it once in each step, with all released pods.
  Queue release(const MoveRules& rules, std::span<const ClassifiedPod> all);
  // Ends the pod's turn if that is due.
  void review(const MoveRules& rules, const ClassifiedPod& released, Queue& queue);

  [[nodiscard]] bool tracksPods() const { return !pods_.empty(); }
  [[nodiscard]] const std::vector<Plan::Kept>& blocking() const { return blocking_; }

 private:
  // What this leader remembers about a pod while the pod is released, or its node is cordoned.
  struct PodState {
    kubeapi::PodPtr pod;
    // These describe the current release.
    std::optional<base::WallTime> ready_since;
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
  };

  PodState& stateOf(const kubeapi::PodPtr& pod);
  void track(const MoveRules& rules, std::span<const ClassifiedPod> all);
  void findCompetitors(const MoveRules& rules, std::span<const ClassifiedPod> all,
                       std::span<const BlockingPod> blocking);

  void sortByTurn(std::vector<BlockingPod>& blocking);
  std::optional<planning::ReleaseRefusal> whyWaits(const MoveRules& rules,
                                                   const kubeapi::PodPtr& pod,
                                                   SurgeCapacity& capacity);
  Queue releaseBlocking(const MoveRules& rules, std::span<const ClassifiedPod> all,
                        std::vector<BlockingPod>& blocking);
  void report(BlockingPod& blocking);
  [[nodiscard]] std::optional<GiveBack> whyEnds(const MoveRules& rules,
                                                const ClassifiedPod& released, const Turn& turn,
                                                const Queue& queue) const;

  PodReleaser& releaser_;
  const DrainSummary& summary_;
  const DrainSigns& signs_;
  QuotaShortages shortages_;
  base::WallTime now_{};
  std::map<Symbol, PodState> pods_;  // The key is the UID.
  std::map<Symbol, base::WallTime> last_turn_by_node_;

  // The last result of surgePodsInTheWay(), and the pods for which it was computed.
  std::map<Symbol, kubeapi::PodPtr> in_the_way_;
  std::vector<kubeapi::PodPtr> compared_pods_;
  base::WallTime compared_at_{};

  std::vector<Plan::Kept> blocking_;
};

}  // namespace stowage::drains
