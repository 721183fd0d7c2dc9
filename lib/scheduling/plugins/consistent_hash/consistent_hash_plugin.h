// ConsistentHash: pods with the same key go to the same nodes, where their images, caches and
// downloaded data are (placement/consistent_hash/consistent_hash.h). The hashes of the pod's key
// and of the nodes' names decide, so a restart of the scheduler changes nothing. A pod of a rolling
// update goes first to a node that still has a pod which it replaces.
// Load is what the pods of the profile request, and capacity is what nodes have of that resource.
// Cost: a pass over the feasible nodes for each pod. Single-threaded; reads the ClusterCache, which
// outlives it.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "placement/consistent_hash/consistent_hash.h"
#include "scheduling/framework/registry.h"
#include "scheduling/plugins/consistent_hash/placed_loads.h"

namespace stowage::scheduling {

class ConsistentHashPlugin final : public SelectionPlugin {
 public:
  explicit ConsistentHashPlugin(const Handle& handle);
  ~ConsistentHashPlugin() override;
  ConsistentHashPlugin(const ConsistentHashPlugin&) = delete;
  ConsistentHashPlugin& operator=(const ConsistentHashPlugin&) = delete;

  Selection select(const kubeapi::Pod& pod, const Shape& shape,
                   const placement::Candidates& nodes) override;
  SelectionReason explain(const kubeapi::Pod& pod, const Shape& shape,
                          const placement::Candidates& nodes) override;

 private:
  // The arguments of selectByHash() apart from the nodes, which prepare() stores in nodes_.
  struct Question {
    placement::HashedPod pod;
    placement::HashLimits limits;
  };
  Question prepare(const kubeapi::Pod& pod, const Shape& shape, const placement::Candidates& nodes);
  std::uint64_t nameHash(placement::NodeIndex node);

  const ConsistentHashArgs args_;
  placement::ClusterState& state_;
  const placement::ResourceId resource_;
  PlacedLoads loads_;
  std::vector<std::pair<Symbol, std::uint64_t>> name_hashes_;  // Indexed by node.
  std::vector<placement::NodeIndex> candidates_;               // scratch
  std::vector<PlacedLoads::Place> places_;                     // scratch
  std::vector<placement::HashedNode> nodes_;                   // scratch
};

}  // namespace stowage::scheduling
