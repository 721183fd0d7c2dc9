// Promises checks the rebalancer's guarantees in docs/reference/move-guarantees.md. It uses what
// any API client can observe: pods, controllers, nodes, evictions, and the published plan and
// metrics. It reads the model's fault settings only to learn what the leader cannot see or may not
// do. It shares no code with the product. Not thread safe.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "testing/rebalancing/model_cluster.h"

namespace stowage::testing {

class Promises {
 public:
  explicit Promises(ModelCluster& cluster) : cluster_(cluster) {}

  // These methods correspond to those of ModelObserver.
  void leaderChanged();
  void evicting(const ModelPod& pod);
  void evicted(const ModelPod& pod);
  void settled();
  // Call this after each step of the rebalancer, with the time since the previous step.
  void stepped(base::Duration time);

  // Returns the workloads whose evicted pod has no replacement yet, or only a very recent one.
  [[nodiscard]] std::vector<ModelWorkload*> movingWorkloads() const;
  [[nodiscard]] bool drains() const;
  // Describes any unfinished work, which the rebalancer must eventually complete if there are no
  // faults. Returns an empty string if all work is done.
  [[nodiscard]] std::string whatIsLeft() const;
  [[nodiscard]] double metric(const std::string& name, const std::string& labels = "") const;

  // Returns the names of the situations in which a guarantee could be violated.
  static std::vector<std::string> situations();

  std::vector<std::string> violations;
  std::set<std::string> reached;  // The situations() that have occurred.

 private:
  // Tracks an evicted pod until its replacement has stayed ready, or is not needed any more.
  struct Loss {
    kubeapi::PodPtr pod;
    ModelWorkload* workload = nullptr;
    Symbol controller;          // The UID of the controller.
    std::size_t before = 0;     // The number of available pods before the eviction.
    std::set<Symbol> siblings;  // The UIDs of the workload's pods before the eviction.
    base::WallTime requested;
    base::WallTime evicted = {};
    bool missing = true;
    bool ended = false;       // The published plan shows that the move has ended.
    bool by_pods = false;     // The leader could not always read the controller.
    bool unrecorded = false;  // The leader could not always store its history.
    bool inherited = false;   // A former leader requested the eviction.
  };
  // Measures how long a condition has held without interruption while the leader could see it.
  class Watch {
   public:
    base::Duration count(bool holds, base::Duration time) {
      return total_ = holds ? total_ + time : base::Duration::zero();
    }

   private:
    base::Duration total_ = {};
  };

  void require(bool holds, const std::string& promise, const Symbol& about = {});
  [[nodiscard]] std::size_t readyFor(const ModelWorkload& workload, base::Duration time,
                                     const std::set<Symbol>& except = {}) const;
  [[nodiscard]] bool isOverdue(const Loss& loss) const;
  [[nodiscard]] std::size_t missingPods() const;
  [[nodiscard]] bool tooManyNodesAreDown() const;
  bool isMadeUp(Loss& loss);
  void readProgress();
  void checkBound();
  void checkStops();
  void checkWorkload(const ModelPod& pod, const kubeapi::WorkloadController& controller);
  void checkJob(const ModelPod& pod, const kubeapi::JobFacts& job);
  void checkRoom(const ModelPod& pod, const kubeapi::WorkloadController& controller);
  void checkAlerts(base::Duration time);
  void checkDeadlines(base::Duration time);

  ModelCluster& cluster_;
  std::map<Symbol, Loss> requested_;  // The key is the pod's UID.
  std::vector<Loss> losses_;
  double failures_ = 0;  // The value that was last read from the metrics.
  double successes_ = 0;
  base::WallTime last_success_ = {};
  bool after_failure_ = false;  // A move has failed, and none has succeeded since.
  // The number of steps that the leader may still need to store that failure in its history.
  int turns_to_store_ = 0;
  std::string progress_;
  Watch no_progress_;
  Watch at_bound_;
  Watch nodes_down_;
  Watch false_node_alert_;
  Watch false_bound_alert_;
  Watch throwing_;
};

}  // namespace stowage::testing
