// NodeResourcesBalancedAllocation: prefers nodes whose resources the pod leaves evenly used.
// Single-threaded; holds the ids of the resources that the profile names.
// Source: kube-scheduler plugins/noderesources/balanced_allocation.go.
#pragma once

#include <vector>

#include "placement/balanced_allocation/balanced_allocation.h"
#include "scheduling/framework/plugin.h"
#include "scheduling/plugins/resource_specs.h"

namespace stowage::scheduling {

struct BalancedAllocationArgs {
  std::vector<ResourceSpec> resources{{"cpu", 1}, {"memory", 1}};  // Every weight must be 1.

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
};

class BalancedAllocation final : public ScorePlugin {
 public:
  // `state` outlives the plugin.
  BalancedAllocation(placement::ClusterState& state, const BalancedAllocationArgs& args,
                     placement::BalanceScore score = placement::BalanceScore::kGain);
  ~BalancedAllocation() override;
  BalancedAllocation(const BalancedAllocation&) = delete;
  BalancedAllocation& operator=(const BalancedAllocation&) = delete;
  // Returns false for pods that request none of the resources, or they would all go to one node.
  [[nodiscard]] bool applies(const Shape& shape) const override;
  [[nodiscard]] std::int64_t score(const Shape& shape, const NodeView& node) override;

 private:
  placement::ClusterState& state_;
  const placement::BalanceScore score_;
  std::vector<Symbol> names_;
  std::vector<placement::ResourceId> resources_;
};

}  // namespace stowage::scheduling
