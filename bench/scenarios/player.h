// Player plays the steps of a scenario one by one. Single-threaded. The scenario must outlive it.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "scenarios/workload_controller.h"

namespace stowage::scenarios {

class Player {
 public:
  // `profile` places the pods of kOurScheduler. ModelCluster explains `tie_seed`.
  Player(const Scenario& scenario, const scheduling::Profile& profile, std::uint64_t tie_seed = 0);

  // Returns when neither the controllers nor the scheduler can do any more.
  void play(const Scenario::Step& step);

  [[nodiscard]] const Scenario& scenario() const { return scenario_; }
  [[nodiscard]] ModelCluster& cluster() { return cluster_; }
  // They have the order of the scenario's workloads.
  [[nodiscard]] const std::vector<WorkloadController>& controllers() const { return controllers_; }
  [[nodiscard]] snapshot::ClusterObjects objects() const;

 private:
  WorkloadController& change(std::size_t workload);
  void settle();
  void wait(std::chrono::minutes time);
  void emptyNode(kubeapi::Node node, bool returns);

  const Scenario& scenario_;
  ModelCluster cluster_;
  std::vector<WorkloadController> controllers_;
  std::set<std::size_t> busy_;  // The controllers that may have work.
};

}  // namespace stowage::scenarios
