// GpuUse: how many GPUs of DRA drivers the nodes have, and how many a running pod holds. Shares and
// partitions count as in dra/usage.h. Never changes.
#pragma once

#include <string>
#include <unordered_map>

#include "snapshot/cluster_objects.h"

namespace stowage::planning {

using base::Symbol;

class GpuUse {
 public:
  explicit GpuUse(const snapshot::ClusterObjects& objects);

  // Returns the share of the node's GPUs that the pod, or a replacement of the same name, needs.
  [[nodiscard]] double shareOf(const kubeapi::Pod& pod, const Symbol& node) const;

 private:
  std::unordered_map<Symbol, double> of_nodes_;
  std::unordered_map<std::string, double> of_pods_;  // by "namespace/name"
};

}  // namespace stowage::planning
