// ModelCluster holds the objects of a scenario, and shows them to a scheduler that can restart. It
// stands in for the kubelets and the storage drivers. Single-threaded.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include "scenarios/scenario.h"
#include "simulation/virtual_cluster.h"

namespace stowage::scenarios {

using base::Symbol;

class ModelCluster {
 public:
  using PodChange = kubeapi::ObjectChange<kubeapi::Pod>;
  using PodWatcher = std::function<void(const PodChange&)>;

  // The scheduler breaks ties by the order of the nodes. A `tie_seed` other than 0 shuffles it.
  ModelCluster(const Scenario& scenario, const scheduling::Profile& profile,
               std::uint64_t tie_seed);

  void startScheduler(const snapshot::ClusterObjects& objects);
  void watchPods(PodWatcher watcher) { watcher_ = std::move(watcher); }

  template <typename T>
  void put(T object) {
    scheduler_->apply(lasting_.put(std::make_shared<const T>(std::move(object))));
  }
  template <typename T>
  void remove(const Symbol& ns, const Symbol& name) {
    if (lasting_.find<T>(ns, name) != nullptr) scheduler_->apply(lasting_.remove<T>(ns, name));
  }
  void ensureClaim(const Symbol& ns, const Symbol& name, Scenario::Workload::Storage storage);
  // Returns the UID of the new pod.
  Symbol create(kubeapi::Pod pod);
  // The pod is removed after the next decisions.
  void terminate(const Symbol& uid);
  // The pod's containers exit with 0, and it is removed.
  void succeed(const Symbol& uid);
  void schedule();
  void wait(std::chrono::minutes time);

  // The sum of all waits. Unlike the scheduler's clock, it is the same for every policy.
  [[nodiscard]] std::chrono::minutes elapsed() const { return elapsed_; }
  // Returns how long a batch pod has run, or zero if it is pending.
  [[nodiscard]] std::chrono::minutes runtimeOf(const Symbol& uid) const;
  [[nodiscard]] const kubeapi::PodPtr& pod(const Symbol& uid) const { return pods_.at(uid); }
  // Returns all objects except the pods of workloads.
  [[nodiscard]] const snapshot::ClusterObjects& lasting() const { return lasting_; }

 private:
  void addStorageDrivers();
  void bind(const Symbol& uid, const Symbol& node);
  void show(const PodChange& change);

  simulation::VirtualClusterOptions options_;
  snapshot::ClusterObjects lasting_;
  std::unique_ptr<simulation::VirtualCluster> scheduler_;
  std::unordered_map<Symbol, kubeapi::PodPtr> pods_;  // The key is the UID.
  std::vector<Symbol> terminating_;
  std::chrono::minutes elapsed_ = {};
  std::unordered_map<Symbol, std::chrono::minutes> starts_;  // Only batch pods have an entry.
  std::uint64_t created_ = 0;
  PodWatcher watcher_;
};

}  // namespace stowage::scenarios
