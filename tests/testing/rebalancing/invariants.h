// Invariants checks the rules R1 to R10 of docs/reference/move-guarantees.md. It is independent of
// the product's code, and therefore supports only what the random scenarios use: CPU, zones, and
// constraints between the pods of one workload. Not thread safe.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "testing/rebalancing/model_cluster.h"

namespace stowage::testing {

class Invariants : public ModelObserver {
 public:
  explicit Invariants(ModelCluster& cluster) : cluster_(cluster) { cluster.observer = this; }

  void leaderChanged() override;
  void dryRunPassed(const ModelPod& pod) override { tried_.insert(pod.object->meta.uid); }
  void evicting(const ModelPod& pod) override;
  void created(const ModelPod& pod) override;
  void binding(const ModelPod& pod, const Symbol& node) override;
  void unschedulable(const ModelPod& pod) override;
  void preempting(const ModelPod& preemptor) override;
  void settled() override;
  // Records a violation if any capacity is still reserved for a move.
  void expectNothingHeld();
  void require(bool holds, const std::string& rule, const Symbol& about = {});

  std::vector<std::string> violations;
  std::size_t on_target = 0;
  std::size_t elsewhere = 0;
  std::size_t unschedulable_pods = 0;

 private:
  struct Move {
    kubeapi::PodPtr pod;
    const ModelWorkload* workload = nullptr;
    Symbol to;
    base::WallTime at;
    Symbol replacement = {};  // The UID of the replacement pod.
    bool bound = false;
    bool ended = false;  // The published plan shows that the move has ended.
  };
  [[nodiscard]] Symbol reservedFor(const ModelPod& pod) const;
  [[nodiscard]] const Move* runningMoveOf(const Symbol& uid) const;
  [[nodiscard]] bool isRecent(const Move& move) const;
  [[nodiscard]] std::size_t siblingsNear(const ModelPod& pod, const Symbol& node,
                                         const Symbol& key) const;
  [[nodiscard]] bool rulesAllow(const ModelPod& pod, const Symbol& node) const;
  [[nodiscard]] std::vector<kubeapi::PodPtr> othersWaitingFor(const Symbol& node,
                                                              const ModelPod& pod) const;
  [[nodiscard]] bool siblingWaitsNear(const ModelPod& pod, const Symbol& node) const;
  [[nodiscard]] std::int64_t cpuOf(const kubeapi::PodPtr& pod) const;
  void readEndedMoves();
  void checkReservations(const Symbol& source);
  void checkPod(const ModelPod& pod);
  void checkLimits(const ModelPod& pod);
  [[nodiscard]] bool mayBeFilled(const Symbol& empty) const;
  void checkTarget(const ModelPod& pod, const Symbol& to);

  ModelCluster& cluster_;
  base::WallTime leads_since_ = cluster_.clock.wallNow();
  std::vector<Move> moves_;  // The moves of the current leader.
  std::set<Symbol> tried_;   // The UIDs of pods whose dry-run eviction has passed.
  // The times of the evictions that the leader must know about.
  std::vector<base::WallTime> evictions_;
  // The last time at which a fault could leave the rebalancer's calls unanswered.
  base::WallTime unanswered_ = {};
};

}  // namespace stowage::testing
