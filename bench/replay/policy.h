// Policy: how a replay selects the node of each pod. Score: how good a node is for a pod, for the
// policies that compare nodes. Each policy has a file of its own in policies/ and an entry in
// policies.cc. Single-threaded; the same seed gives the same nodes.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>

#include "replay/cluster.h"

namespace stowage::replay {

class Score {
 public:
  virtual ~Score() = default;
  // A pod of this shape arrives.
  virtual void arrived(std::uint32_t /*shape*/) {}
  // To be called between decisions. True: all earlier scores are void.
  virtual bool renewed() { return false; }
  // A node on which the shape fits; higher is better.
  virtual std::int64_t score(std::uint32_t shape, NodeIndex node) = 0;
  // The device that a share of this shape takes on the node.
  virtual std::uint32_t device(std::uint32_t /*shape*/, NodeIndex /*node*/) {
    return placement::kTightestDevice;
  }
};

struct Selection {
  NodeIndex node = placement::kNoNode;  // kNoNode: the pod fits nowhere
  std::uint32_t device = placement::kTightestDevice;
};

class Policy {
 public:
  virtual ~Policy() = default;
  // The node of a pod that arrives. The replay then places the pod there.
  virtual Selection select(const Workload::Pod& pod) = 0;
};

// What the output calls it, and how it is made for one replay. The cluster outlives the policy.
struct PolicyEntry {
  std::string name;
  std::function<std::unique_ptr<Policy>(Cluster&, std::uint64_t seed)> make;
};

// All policies, in the order of the output.
std::span<const PolicyEntry> policies();
// Null: there is no policy of this name.
const PolicyEntry* findPolicy(const std::string& name);
// Stowage's score of Packing in mode Pack, for policies that compare some of the nodes.
std::unique_ptr<Score> packScore(Cluster& cluster);

}  // namespace stowage::replay
