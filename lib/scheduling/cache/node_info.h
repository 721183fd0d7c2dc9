// NodeInfo: one node and what runs on it. Owned by ClusterCache, whose thread rules apply.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "kubeapi/node.h"
#include "placement/cluster_state.h"
#include "scheduling/cache/image_states.h"
#include "scheduling/cache/priority_counts.h"
#include "scheduling/cache/resource_table.h"
#include "scheduling/cache/used_ports.h"

namespace stowage::scheduling {

struct NodeInfo;

// What a pod is to its node.
enum class PodRole : std::uint8_t {
  kWorkload,     // it keeps the node in use
  kDaemon,       // of a DaemonSet, or static: it comes and goes with the node
  kTerminating,  // a workload pod that is being deleted
};
PodRole roleOf(const kubeapi::Pod& pod);

// A pod that occupies a node: bound, or decided by us and not yet seen bound ("assumed").
struct CachedPod {
  kubeapi::PodPtr pod;
  NodeInfo* node = nullptr;
  std::uint32_t position = 0;  // in node->pods
  bool assumed = false;
  PodRole role = PodRole::kWorkload;
  bool pinned = false;        // isPinned()
  bool followed = false;      // conventions::isFollowed()
  std::int32_t priority = 0;  // as counted on the node
  std::shared_ptr<const ResolvedRequests> requests;
  std::vector<kubeapi::HostPort> ports;
};

struct NodeInfo {
  base::Symbol name;
  kubeapi::NodePtr node;  // null: pods name it, but the node is not (or no longer) there
  placement::NodeIndex index = placement::kNoNode;
  std::uint32_t taint_class = 0;  // equal for nodes with equal taints; never used for other taints
  std::vector<placement::ResourceId> resources;  // held while the node offers them
  std::vector<CachedPod*> pods;
  UsedPorts ports;
  NodeImages images;  // empty while no profile scores by images
  PriorityCounts priorities;
  // Rises when the node, its devices or their use change, but not with its pods.
  std::uint64_t devices_version = 0;
};

// What filters and scores see of one node.
struct NodeView {
  const placement::ClusterState& state;
  const NodeInfo& info;
  const kubeapi::Node& node;
};

}  // namespace stowage::scheduling
