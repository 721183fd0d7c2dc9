// NodeVolumeLimits: a CSI driver attaches a limited number of volumes to a node. Counts the volumes
// of the node's pods, and attachments that no pod uses any more. With the feature
// VolumeLimitScaling the node must also have the driver. Refers to the cache, which outlives it.
// Source: kube-scheduler plugins/nodevolumelimits/csi.go.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/plugin.h"

namespace stowage::scheduling {

struct Handle;
struct VolumeFacts;

class NodeVolumeLimits final : public FilterPlugin {
 public:
  explicit NodeVolumeLimits(const Handle& handle);
  [[nodiscard]] bool applies(const Shape& shape) const override;
  [[nodiscard]] std::uint64_t epoch(const Shape& shape) const override;
  [[nodiscard]] placement::FilterResult check(const Shape& shape, const NodeView& node,
                                              std::uint8_t rule) const override;
  void reasons(const Shape& shape, const NodeView& node, const placement::FilterResult& result,
               std::vector<std::string>& out) const override;
  [[nodiscard]] ReasonCode reasonCode(const placement::FilterResult& result) const override;
  [[nodiscard]] EventSet events() const override;
  [[nodiscard]] bool queueingHint(const Shape& shape, const ClusterEvent& event) const override;

 private:
  // Caches a node's attached volumes until the node or the storage classes change. `in_pods` maps
  // the unique name of each volume of its pods to the driver.
  struct Attached {
    std::uint64_t node_version = 0;
    std::uint64_t classes_stamp = 0;
    bool known = false;
    std::unordered_map<Symbol, Symbol> in_pods;
    std::unordered_map<Symbol, std::int64_t> by_driver;
  };
  [[nodiscard]] std::uint64_t missingDriver(const VolumeFacts& facts,
                                            const kubeapi::CsiNode* csi) const;
  const Attached& attachedTo(const NodeView& node, const kubeapi::CsiNode& csi) const;

  const ClusterCache& cache_;
  const kubeapi::SchedulerFeatures features_;
  mutable std::vector<Attached> attached_;  // Indexed by node.
};

}  // namespace stowage::scheduling
