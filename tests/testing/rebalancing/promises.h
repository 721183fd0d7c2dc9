// Promises: checks the rebalancer's guarantees in docs/reference/move-guarantees.md. It sees what
// an observer of the API sees: pods, controllers, nodes, evictions, and the published plan and
// metrics. From the model's switches it learns only what the leader cannot see or may not do. It
// shares no code with the product. Not thread safe.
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

  // As in ModelObserver.
  void leaderChanged();
  void evicting(const ModelPod& pod);
  void evicted(const ModelPod& pod);
  void settled();
  // After each turn of the rebalancer, with the time since the one before.
  void stepped(base::Duration time);

  // Those that lack an evicted pod, or whose replacement is still new.
  [[nodiscard]] std::vector<ModelWorkload*> movingWorkloads() const;
  [[nodiscard]] bool drains() const;
  // What a cluster without trouble must not show for ever; empty: nothing.
  [[nodiscard]] std::string whatIsLeft() const;
  [[nodiscard]] double metric(const std::string& name, const std::string& labels = "") const;

  // Those in which a promise is at stake.
  static std::vector<std::string> situations();

  std::vector<std::string> violations;
  std::set<std::string> reached;  // of situations()

 private:
  // An evicted pod, until a new one has proved itself or is no longer wanted.
  struct Loss {
    kubeapi::PodPtr pod;
    ModelWorkload* workload = nullptr;
    Symbol controller;          // uid
    std::size_t before = 0;     // available pods
    std::set<Symbol> siblings;  // uids
    base::WallTime requested;
    base::WallTime evicted = {};
    bool missing = true;
    bool ended = false;       // the published plan says so
    bool by_pods = false;     // the leader could not always read the controller
    bool unrecorded = false;  // the leader could not always store its history
    bool inherited = false;   // from a former leader
  };
  // How long something has been so while the leader could see it.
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
  std::map<Symbol, Loss> requested_;  // by the pod's uid
  std::vector<Loss> losses_;
  double failures_ = 0;  // as last read from the metrics
  double successes_ = 0;
  base::WallTime last_success_ = {};
  bool after_failure_ = false;  // no move has succeeded since
  int turns_to_store_ = 0;      // until a new leader must know of that failure
  std::string progress_;
  Watch no_progress_;
  Watch at_bound_;
  Watch nodes_down_;
  Watch false_node_alert_;
  Watch false_bound_alert_;
  Watch throwing_;
};

}  // namespace stowage::testing
