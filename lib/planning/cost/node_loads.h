// NodeLoads: how full the nodes of a cluster are by what pods request. Not thread safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <unordered_map>
#include <vector>

#include "kubeapi/resources.h"
#include "planning/cost/gpu_use.h"
#include "snapshot/cluster_objects.h"

namespace stowage::planning {

using base::Symbol;

struct NodeLoad {
  Symbol node;
  std::size_t pods = 0;  // Counts only movable pods, since the others keep no node in use.
  double cpu = 0;        // requested share of what is allocatable
  double memory = 0;
  double fullest = 0;   // The highest share among CPU, memory, extended resources and DRA GPUs.
  bool in_use = false;  // it has such pods, or stays for another reason
};

class NodeLoads {
 public:
  // Starts with all nodes empty.
  NodeLoads(const snapshot::ClusterObjects& objects, const kubeapi::SchedulerFeatures& features);

  void add(const kubeapi::Pod& pod, const Symbol& node) { count(pod, node, 1); }
  void remove(const kubeapi::Pod& pod, const Symbol& node) { count(pod, node, -1); }

  // In the order of the nodes.
  [[nodiscard]] std::vector<NodeLoad> all() const;

 private:
  struct Node {
    Symbol name;
    std::size_t pods = 0;
    kubeapi::ResourceAmounts allocatable;
    std::vector<std::int64_t> requested;  // In the order of `allocatable`.
    double gpu_share = 0;
  };
  void count(const kubeapi::Pod& pod, const Symbol& node, int sign);

  kubeapi::SchedulerFeatures features_;
  GpuUse gpus_;
  std::vector<Node> nodes_;
  std::unordered_map<Symbol, std::size_t> places_;
};

// Returns the loads with each pod on its current node.
NodeLoads loadsToday(const snapshot::ClusterObjects& objects,
                     const kubeapi::SchedulerFeatures& features);

}  // namespace stowage::planning
