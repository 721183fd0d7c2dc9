// HotNodes: the nodes whose real usage stays above a threshold, from samples of metrics.k8s.io. Not
// thread safe.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "config/rebalancing_config.h"
#include "snapshot/cluster_objects.h"

namespace stowage::rebalancing {

class HotNodes {
 public:
  struct NewlyHot {
    kubeapi::NodePtr node;
    std::string usage;  // "93 % of its cpu"
  };
  // Takes a NodeMetricsList. A node without a recent sample is not hot. Fails if no node has one.
  base::Result<std::vector<NewlyHot>> update(std::string_view json,
                                             const snapshot::ClusterObjects& objects,
                                             const config::HotNodesConfig& config,
                                             base::WallTime now);
  void clear() { nodes_.clear(); }
  [[nodiscard]] std::vector<base::Symbol> names() const;

 private:
  struct Streak {
    base::WallTime last_sample{};
    int samples = 0;  // Counts consecutive samples above the threshold.
  };
  std::map<base::Symbol, Streak> nodes_;
};

}  // namespace stowage::rebalancing
