// ClusterState stores the cluster as arrays of integers, with one slot for each node and one column
// for each resource. Sums are exact, and are capped only when they are read. Removing a pod
// therefore frees exactly what it requested, even beside a pod with huge requests.
// A column is allocated only when a node has or uses the resource, so a name that a tenant invents
// costs only a few bytes.
// Only the scheduling thread uses this object. It has no clock, I/O or randomness.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/symbols.h"

namespace stowage::placement {

using base::Symbol;
using NodeIndex = std::uint32_t;
using ResourceId = std::uint32_t;  // Invented resource names cannot exhaust this range.
inline constexpr NodeIndex kNoNode = ~NodeIndex{0};

// The first four resources are always there; scalar resources (extended, hugepages) follow.
inline constexpr ResourceId kCpu = 0;               // milli-cores
inline constexpr ResourceId kMemory = 1;            // bytes
inline constexpr ResourceId kEphemeralStorage = 2;  // bytes
inline constexpr ResourceId kPods = 3;              // number of pods
inline constexpr ResourceId kFirstScalar = 4;

struct Amount {
  ResourceId resource = 0;
  std::int64_t value = 0;
  friend bool operator==(const Amount&, const Amount&) = default;
};

// The requests of one pod. `amounts` is sorted by resource, and has only positive values and no
// duplicates. It omits kPods, because every pod counts as one.
struct Requests {
  std::vector<Amount> amounts;
  std::int64_t non_zero_cpu = 0;     // For scores. A container without a request counts as 100m.
  std::int64_t non_zero_memory = 0;  // For scores. A container without a request counts as 200Mi.
  friend bool operator==(const Requests&, const Requests&) = default;
};

class ClusterState {
 public:
  ClusterState();

  // Columns are reference-counted and reused, so that invented resource names cannot grow the state
  // without limit. A name keeps its id until it is released and no node has or uses the resource.
  ResourceId acquireResource(const Symbol& name);
  void releaseResource(ResourceId resource);
  [[nodiscard]] const Symbol& resourceName(ResourceId resource) const;
  // All resource ids are below this number. Unused ones have an empty name.
  [[nodiscard]] std::size_t resources() const { return columns_.size(); }

  // Returns the node's slot. A new node gets the lowest free one. If nodes have equal scores, the
  // one in the lowest slot wins.
  NodeIndex addNode(const Symbol& name);
  // Also forgets the pods that are still placed on the node.
  void removeNode(NodeIndex node);
  // Amounts absent from the list become zero; negative ones count as zero.
  void setAllocatable(NodeIndex node, std::span<const Amount> amounts);
  // Sets both totals directly. The resource must be acquired, and never be passed to place().
  void setUsage(ResourceId resource, NodeIndex node, std::int64_t allocatable, std::int64_t used);
  // Invalidates the node's cached results after a change of its labels, taints or ports.
  void touch(NodeIndex node);

  // The node must be present; remove() must be given what place() was given for that pod.
  void place(NodeIndex node, const Requests& requests);
  void remove(NodeIndex node, const Requests& requests);

  [[nodiscard]] std::size_t slots() const { return present_.size(); }
  [[nodiscard]] std::size_t nodeCount() const { return node_count_; }
  [[nodiscard]] bool present(NodeIndex node) const { return present_[node] != 0; }
  [[nodiscard]] const Symbol& nodeName(NodeIndex node) const { return names_[node]; }
  [[nodiscard]] NodeIndex findNode(const Symbol& name) const;  // kNoNode when absent

  [[nodiscard]] std::int64_t allocatable(ResourceId resource, NodeIndex node) const {
    const Column& column = columns_[resource];
    return column.allocatable.empty() ? 0 : column.allocatable[node];
  }
  [[nodiscard]] std::int64_t requested(ResourceId resource, NodeIndex node) const {
    const Column& column = columns_[resource];
    return column.requested.empty() ? 0 : saturated(column.requested[node]);
  }
  // Negative when more is requested than the node has.
  [[nodiscard]] std::int64_t free(ResourceId resource, NodeIndex node) const {
    return allocatable(resource, node) - requested(resource, node);
  }
  [[nodiscard]] std::int64_t nonZeroCpu(NodeIndex node) const {
    return saturated(non_zero_cpu_[node]);
  }
  [[nodiscard]] std::int64_t nonZeroMemory(NodeIndex node) const {
    return saturated(non_zero_memory_[node]);
  }

  // Every change to a node raises the version and is remembered for a while.
  [[nodiscard]] std::uint64_t version() const { return version_; }
  // Returns the version of the node's last change. Cached results are valid until it changes.
  [[nodiscard]] std::uint64_t nodeVersion(NodeIndex node) const { return node_version_[node]; }
  // Appends the nodes that changed after `since`, possibly more than once. Returns false if the log
  // does not reach back that far, in which case any node may have changed.
  bool changedSince(std::uint64_t since, std::vector<NodeIndex>& changed) const;

 private:
  // Sums of this type cannot overflow, even if every pod requests the largest amount.
  __extension__ using Wide = __int128;

  struct Column {
    Symbol name;
    bool in_use = false;  // An unused column is reused for the next new name.
    std::uint32_t references = 0;
    std::uint32_t amounts = 0;              // The number of positive entries in the two vectors.
    std::vector<std::int64_t> allocatable;  // This is empty until a node has the resource.
    std::vector<Wide> requested;            // This is empty until a placed pod requests it.
  };

  static std::int64_t saturated(Wide value) {
    return value > std::numeric_limits<std::int64_t>::max()
               ? std::numeric_limits<std::int64_t>::max()
               : static_cast<std::int64_t>(value);
  }
  void setAmount(ResourceId resource, NodeIndex node, std::int64_t value);
  void addRequested(ResourceId resource, NodeIndex node, Wide delta);
  void freeColumnIfUnused(ResourceId resource);
  void logChange(NodeIndex node);

  std::vector<Column> columns_;
  std::vector<Wide> non_zero_cpu_;
  std::vector<Wide> non_zero_memory_;
  std::vector<std::uint8_t> present_;
  std::vector<Symbol> names_;
  std::vector<NodeIndex> free_slots_;  // min-heap
  std::unordered_map<Symbol, NodeIndex> by_name_;
  std::unordered_map<Symbol, ResourceId> resource_by_name_;
  std::vector<ResourceId> free_resources_;  // min-heap
  std::size_t node_count_ = 0;
  std::uint64_t version_ = 0;
  std::vector<std::uint64_t> node_version_;
  std::vector<NodeIndex> change_log_;  // A ring buffer of the changed nodes, indexed by version.
};

}  // namespace stowage::placement
