// Rendezvous hashing, weighted by capacity and with bounded loads. Each key ranks all nodes by a
// hash of the key and the node's name. A pod goes to the first node in that ranking that stays
// within the load limit. Removing a node affects only the pods of that node.
// Sources: Thaler and Ravishankar, IEEE/ACM Trans. Networking 6 (1998) for the order; Schindelhauer
// and Schomaker, SPAA'05 for the weights; Mirrokni, Thorup and Zadimoghaddam, SODA'18 for the
// limit.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "placement/cluster_state.h"

namespace stowage::placement {

struct HashedNode {
  NodeIndex node = kNoNode;
  std::uint64_t name_hash = 0;  // hashOfText() of the node's name
  double capacity = 1;          // This must be positive.
  double load = 0;  // The total size of the profile's pods, without one that this pod replaces.
  bool goes_first = false;  // The node has a pod that this pod replaces in a rolling update.
};

struct HashedPod {
  std::uint64_t key_hash = 0;
  double size = 1;  // What the pod adds to the load of its node.
};

struct HashLimits {
  double epsilon = 0.25;
  double mean_load = 0;  // The load of all nodes and the pod, divided by their capacity.
};

// The higher, the earlier the node comes in the key's order.
double rankInOrder(std::uint64_t key_hash, const HashedNode& node);

// The limit is (1 + epsilon) times the mean load. If epsilon allows only a few extra pods, the
// limit is rounded up to whole pods.
bool isBelowLoadLimit(const HashedNode& node, const HashedPod& pod, const HashLimits& limits);

// Prefers nodes with `goes_first`, and then follows the key's ranking. If all nodes are at the
// limit, returns the one with the lowest relative load. Returns kNoNode if there are no nodes.
NodeIndex selectByHash(std::span<const HashedNode> nodes, const HashedPod& pod,
                       const HashLimits& limits);

}  // namespace stowage::placement
