// WorkloadController creates and replaces the pods of one workload of a scenario, as its real
// controller would. Single-threaded. The cluster must outlive it.
#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/model_cluster.h"

namespace stowage::scenarios {

class WorkloadController {
 public:
  WorkloadController(ModelCluster& cluster, Scenario::Workload workload)
      : cluster_(cluster), workload_(std::move(workload)) {}

  // The first call creates the workload. Until then, the other changes do nothing.
  void scale(std::size_t replicas);
  void uninstall();
  void rollOut();
  void growByAQuarter();
  void evictFrom(const Symbol& node);
  // Ends the pods that have run for the workload's duration. Returns whether there were any.
  bool finishJobs();

  // Does what is possible before the scheduler's next turn. Returns whether any pod has changed.
  bool reconcile();

  [[nodiscard]] bool isRollingOut() const { return !old_pods_.empty() || outdated_ > 0; }
  [[nodiscard]] const Scenario::Workload& workload() const { return workload_; }
  [[nodiscard]] std::size_t replicas() const { return replicas_; }
  [[nodiscard]] std::vector<kubeapi::PodPtr> pods() const;

 private:
  using Kind = Scenario::Workload::Kind;

  [[nodiscard]] std::string nameWith(std::size_t number) const;
  [[nodiscard]] kubeapi::OwnerReference ownerOf(std::size_t ordinal) const;
  [[nodiscard]] std::size_t surge() const { return workload_.surges ? (replicas_ + 3) / 4 : 0; }
  [[nodiscard]] bool isPending(const Symbol& uid) const {
    return cluster_.pod(uid)->spec.node_name.empty();
  }
  template <typename Set>
  [[nodiscard]] Set setOf(std::size_t ordinal, std::size_t replicas) const;
  void putControllers();
  void createSharedObjects();
  void createDaemonPods();
  Symbol createPod(std::size_t ordinal);
  void terminateSurplus(std::vector<Symbol>& pods);
  bool reconcileDeployment();
  bool reconcileOrdinals();

  ModelCluster& cluster_;
  Scenario::Workload workload_;
  std::size_t replicas_ = 0;
  std::size_t revision_ = 0;
  std::size_t created_ = 0;
  bool is_installed_ = false;
  // These are UIDs. A Deployment has its oldest pod first. Other workloads have them by ordinal,
  // with an empty UID for a missing pod.
  std::vector<Symbol> pods_;
  std::vector<Symbol> old_pods_;  // The pods of a Deployment's earlier revisions.
  std::size_t outdated_ = 0;      // The ordinals below this one still have to be replaced.
};

}  // namespace stowage::scenarios
