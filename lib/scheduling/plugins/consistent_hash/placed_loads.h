// PlacedLoads: how much of a resource the pods of one profile hold on each node, and where the pods
// of a workload run. It follows the ClusterCache: after a change it reads the pods of the changed
// nodes again. Single-threaded; refers to the cache, which outlives it. Memory: some words for each
// placed pod of the profile.
//
// During a rolling update a workload has pods of two generations. A new pod replaces an old one, so
// old and new pods of one workload on one node count once: the larger sum of the two.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/plugins/consistent_hash/consistent_hash_args.h"

namespace stowage::scheduling {

// Identifies the groups that a pod belongs to. It stores hashes, because there are many pods.
struct HashedIdentity {
  std::uint64_t key = 0;
  std::uint64_t workload = 0;    // Equal for pods with the same owner and key.
  std::uint64_t generation = 0;  // The pod's direct controller, such as a Deployment's ReplicaSet.
};
HashedIdentity identityOf(const kubeapi::Pod& pod, const ConsistentHashArgs& args);

class PlacedLoads {
 public:
  PlacedLoads(const ClusterCache& cache, const ConsistentHashArgs& args,
              placement::ResourceId resource, std::string_view scheduler_name)
      : cache_(cache), args_(args), resource_(resource), scheduler_name_(scheduler_name) {}

  // Catches up with the cache. Call it before the other methods.
  void refresh();
  [[nodiscard]] double load(placement::NodeIndex node) const { return nodes_[node].load; }
  // A node that runs another generation of the pod's workload.
  struct Place {
    placement::NodeIndex node = placement::kNoNode;
    // True if the node has more pods of other generations than of the pod's own. The pod then
    // replaces one of them and adds no load.
    bool is_free = false;
    friend bool operator==(const Place&, const Place&) = default;
  };
  // Replaces `out` with the pod's places, sorted by node index.
  void placesFor(const HashedIdentity& pod, std::vector<Place>& out) const;
  // Returns the load that a pod with these requests adds to a node.
  [[nodiscard]] double sizeOf(const placement::Requests& requests) const;

 private:
  // The pods of one workload and generation on one node.
  struct Group {
    std::uint64_t workload = 0;
    std::uint64_t generation = 0;
    std::uint32_t pods = 0;
    double load = 0;
  };
  struct Node {
    std::vector<Group> groups;  // Sorted by workload.
    double load = 0;
  };
  void read(placement::NodeIndex node);
  void add(std::vector<Group>& groups, const CachedPod& pod) const;
  void setPlaces(placement::NodeIndex node, const std::vector<Group>& groups, bool present);

  const ClusterCache& cache_;
  const ConsistentHashArgs args_;
  const placement::ResourceId resource_;
  const std::string scheduler_name_;
  bool complete_ = false;
  std::uint64_t version_ = 0;  // The version of the cache's state at the last refresh.
  std::vector<Node> nodes_;    // Indexed by node.
  std::unordered_map<std::uint64_t, std::vector<placement::NodeIndex>> by_workload_;
  std::vector<placement::NodeIndex> changed_;  // scratch
};

}  // namespace stowage::scheduling
