// VirtualCluster: a cluster in memory with the very scheduler that stowage-scheduler runs. Its
// clock moves only as far as waiting pods need it, each binding succeeds at once, and nothing
// leaves the process.
//
//   VirtualCluster cluster(objects, {.profiles =
//   {scheduling::defaultProfile("stowage-scheduler")}});
//   cluster.apply(kubeapi::ObjectChange<kubeapi::Pod>{nullptr, pod});
//   for (const PodResult& result : cluster.schedule()) ...
//
// Belongs to one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/clock.h"
#include "kubeapi/scheduler_features.h"
#include "scheduling/framework/inspection.h"
#include "scheduling/framework/profile.h"
#include "scheduling/report/scheduler_state.h"
#include "snapshot/cluster_objects.h"

namespace stowage::scheduling {
class Scheduler;
}

namespace stowage::simulation {

using base::Symbol;

struct VirtualClusterOptions {
  // At least one. Pods of other schedulers count on their nodes, and wait if they have none.
  std::vector<scheduling::Profile> profiles = {};
  // Pods are decided as by the kube-scheduler that has these.
  kubeapi::SchedulerFeatures features = {};
  std::uint64_t seed = 1;
  base::WallTime now{};  // when the objects were read
  bool preemption = true;
  // Results are cached per node for at most this many shapes (classes of equivalent pods).
  std::size_t max_shapes = 4096;
  // What a running scheduler knew beside the objects; null: nothing. Only the constructor reads it.
  const scheduling::SchedulerMemory* memory = nullptr;
  bool learns_durations = false;  // Set it if jobs are removed only when they have really ended.
};

// What became of a pod.
struct PodResult {
  kubeapi::PodPtr pod;  // as it was before
  Symbol node;          // empty: it waits
  std::string message;  // why it waits, in the scheduler's words
};

class VirtualCluster {
 public:
  VirtualCluster(const snapshot::ClusterObjects& objects, const VirtualClusterOptions& options);
  ~VirtualCluster();
  VirtualCluster(const VirtualCluster&) = delete;
  VirtualCluster& operator=(const VirtualCluster&) = delete;

  // An object comes, changes or goes, as a watch would show it. T: a type of kWatchedResources.
  // A node takes its ResourceSlices with it. A pod gives up its devices until it returns to its
  // node.
  template <typename T>
  void apply(const kubeapi::ObjectChange<T>& change) {
    applyChange(scheduling::ResourceChange(change));
  }

  // Frees the devices of a pod that was left out of the objects.
  void releaseClaimsOf(const kubeapi::Pod& pod);

  // What the scheduler would do with the pod now. Changes nothing. With `only_node`, the result
  // lists this node alone, and no scores.
  scheduling::PodInspection inspect(const kubeapi::PodPtr& pod, const Symbol& only_node = {});

  // For Scheduler::view(). Nothing else of the cluster may be used afterwards.
  scheduling::Scheduler& scheduler();

  // Lets the scheduler try all waiting pods until nothing changes any more. Returns first the pods
  // that have got a node, in the order of the decisions, then those that still wait, oldest first.
  // `progress` is called now and then with the number of pods that have got one.
  std::vector<PodResult> schedule(const std::function<void(std::size_t placed)>& progress = {});
  // Moves the clock forward, and runs the scheduler's timers that are then due.
  void advance(base::Duration time);
  [[nodiscard]] base::WallTime now() const;
  // The node of a pod that was bound before or by schedule(). Empty: it has none.
  [[nodiscard]] Symbol nodeOf(const kubeapi::Pod& pod) const;
  // The pods that were deleted to make room for others, since the beginning.
  [[nodiscard]] const std::vector<kubeapi::PodPtr>& preempted() const;

 private:
  void applyChange(const scheduling::ResourceChange& change);

  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace stowage::simulation
