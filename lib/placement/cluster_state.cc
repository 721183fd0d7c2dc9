#include "placement/cluster_state.h"

#include <algorithm>
#include <functional>

#include "base/check.h"

namespace stowage::placement {
namespace {

// The number of changes in the log. A shape that has missed more evaluates every node again. With
// up to 15,000 nodes, that costs no more than replaying the changes.
constexpr std::size_t kChangeLogSize = std::size_t{1} << 15;

template <typename T>
void pushLowest(std::vector<T>& heap, T value) {
  heap.push_back(value);
  std::push_heap(heap.begin(), heap.end(), std::greater<>());
}

template <typename T>
T popLowest(std::vector<T>& heap) {
  std::pop_heap(heap.begin(), heap.end(), std::greater<>());
  const T value = heap.back();
  heap.pop_back();
  return value;
}

}  // namespace

ClusterState::ClusterState() : change_log_(kChangeLogSize, kNoNode) {
  // These are never released, because their ids are constants.
  for (const char* name : {"cpu", "memory", "ephemeral-storage", "pods"}) acquireResource(name);
}

ResourceId ClusterState::acquireResource(const Symbol& name) {
  const auto known = resource_by_name_.find(name);
  if (known != resource_by_name_.end()) {
    ++columns_[known->second].references;
    return known->second;
  }
  ResourceId resource = 0;
  if (free_resources_.empty()) {
    resource = static_cast<ResourceId>(columns_.size());
    columns_.emplace_back();
  } else {
    resource = popLowest(free_resources_);
  }
  columns_[resource].name = name;
  columns_[resource].in_use = true;
  columns_[resource].references = 1;
  resource_by_name_.emplace(name, resource);
  return resource;
}

void ClusterState::releaseResource(ResourceId resource) {
  STOWAGE_CHECK(resource < columns_.size() && columns_[resource].references > 0,
                "a resource is released more often than acquired");
  --columns_[resource].references;
  freeColumnIfUnused(resource);
}

void ClusterState::freeColumnIfUnused(ResourceId resource) {
  Column& column = columns_[resource];
  if (!column.in_use || column.references > 0 || column.amounts > 0) return;
  resource_by_name_.erase(column.name);
  column = Column();
  pushLowest(free_resources_, resource);
}

const Symbol& ClusterState::resourceName(ResourceId resource) const {
  STOWAGE_CHECK(resource < columns_.size(), "no such resource");
  return columns_[resource].name;
}

NodeIndex ClusterState::findNode(const Symbol& name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? kNoNode : found->second;
}

NodeIndex ClusterState::addNode(const Symbol& name) {
  if (const NodeIndex known = findNode(name); known != kNoNode) return known;
  NodeIndex node = 0;
  if (free_slots_.empty()) {
    node = static_cast<NodeIndex>(present_.size());
    present_.push_back(0);
    names_.emplace_back();
    node_version_.push_back(0);
    non_zero_cpu_.push_back(0);
    non_zero_memory_.push_back(0);
    for (Column& column : columns_) {
      if (!column.allocatable.empty()) column.allocatable.push_back(0);
      if (!column.requested.empty()) column.requested.push_back(0);
    }
  } else {
    node = popLowest(free_slots_);
  }
  present_[node] = 1;
  names_[node] = name;
  by_name_.emplace(name, node);
  ++node_count_;
  logChange(node);
  return node;
}

void ClusterState::removeNode(NodeIndex node) {
  STOWAGE_CHECK(node < present_.size() && present_[node] != 0, "removal of an absent node");
  for (ResourceId resource = 0; resource < columns_.size(); ++resource) {
    setAmount(resource, node, 0);
    Column& column = columns_[resource];
    if (!column.requested.empty()) addRequested(resource, node, -column.requested[node]);
    freeColumnIfUnused(resource);
  }
  non_zero_cpu_[node] = 0;
  non_zero_memory_[node] = 0;
  present_[node] = 0;
  by_name_.erase(names_[node]);
  names_[node] = Symbol();
  pushLowest(free_slots_, node);
  --node_count_;
  logChange(node);
}

void ClusterState::setAllocatable(NodeIndex node, std::span<const Amount> amounts) {
  STOWAGE_CHECK(node < present_.size() && present_[node] != 0, "allocatable of an absent node");
  // Hold all columns meanwhile, so that a resource that the node still has keeps its id.
  for (Column& column : columns_) ++column.references;
  for (ResourceId resource = 0; resource < columns_.size(); ++resource)
    setAmount(resource, node, 0);
  for (const Amount& amount : amounts) setAmount(amount.resource, node, amount.value);
  for (ResourceId resource = 0; resource < columns_.size(); ++resource) {
    --columns_[resource].references;
    freeColumnIfUnused(resource);
  }
  logChange(node);
}

void ClusterState::setUsage(ResourceId resource, NodeIndex node, std::int64_t allocatable,
                            std::int64_t used) {
  setAmount(resource, node, allocatable);
  addRequested(resource, node, used - requested(resource, node));
  logChange(node);
}

void ClusterState::touch(NodeIndex node) {
  STOWAGE_CHECK(node < present_.size() && present_[node] != 0, "touch of an absent node");
  logChange(node);
}

void ClusterState::place(NodeIndex node, const Requests& requests) {
  STOWAGE_CHECK(node < present_.size() && present_[node] != 0, "placement on an absent node");
  for (const Amount& amount : requests.amounts) {
    addRequested(amount.resource, node, std::max<std::int64_t>(amount.value, 0));
  }
  addRequested(kPods, node, 1);
  non_zero_cpu_[node] += std::max<std::int64_t>(requests.non_zero_cpu, 0);
  non_zero_memory_[node] += std::max<std::int64_t>(requests.non_zero_memory, 0);
  logChange(node);
}

void ClusterState::remove(NodeIndex node, const Requests& requests) {
  STOWAGE_CHECK(node < present_.size() && present_[node] != 0, "removal from an absent node");
  for (const Amount& amount : requests.amounts) {
    addRequested(amount.resource, node, -Wide{std::max<std::int64_t>(amount.value, 0)});
  }
  addRequested(kPods, node, -1);
  non_zero_cpu_[node] -= std::max<std::int64_t>(requests.non_zero_cpu, 0);
  non_zero_memory_[node] -= std::max<std::int64_t>(requests.non_zero_memory, 0);
  STOWAGE_CHECK(non_zero_cpu_[node] >= 0 && non_zero_memory_[node] >= 0,
                "more removed than was placed");
  logChange(node);
}

// Sets one allocatable amount. The caller must free the column if it becomes unused.
void ClusterState::setAmount(ResourceId resource, NodeIndex node, std::int64_t value) {
  STOWAGE_CHECK(resource < columns_.size(), "no such resource");
  Column& column = columns_[resource];
  value = std::max<std::int64_t>(value, 0);
  if (column.allocatable.empty()) {
    if (value == 0) return;
    column.allocatable.resize(present_.size(), 0);
  }
  std::int64_t& slot = column.allocatable[node];
  if (slot == 0 && value > 0) ++column.amounts;
  if (slot > 0 && value == 0) --column.amounts;
  slot = value;
}

void ClusterState::addRequested(ResourceId resource, NodeIndex node, Wide delta) {
  STOWAGE_CHECK(resource < columns_.size(), "no such resource");
  if (delta == 0) return;
  Column& column = columns_[resource];
  if (column.requested.empty()) column.requested.resize(present_.size(), 0);
  Wide& slot = column.requested[node];
  const Wide before = slot;
  slot += delta;
  STOWAGE_CHECK(slot >= 0, "more removed than was placed");
  if (before == 0 && slot > 0) ++column.amounts;
  if (before > 0 && slot == 0) {
    --column.amounts;
    freeColumnIfUnused(resource);
  }
}

void ClusterState::logChange(NodeIndex node) {
  change_log_[version_ % change_log_.size()] = node;
  node_version_[node] = ++version_;
}

bool ClusterState::changedSince(std::uint64_t since, std::vector<NodeIndex>& changed) const {
  if (since > version_ || version_ - since > change_log_.size()) return false;
  const auto append = [&](std::span<const NodeIndex> nodes) {
    changed.insert(changed.end(), nodes.begin(), nodes.end());
  };
  const auto until_end = std::span(change_log_).subspan(since % kChangeLogSize);
  const std::size_t count = version_ - since;
  append(until_end.first(std::min(count, until_end.size())));
  if (count > until_end.size()) append(std::span(change_log_).first(count - until_end.size()));
  return true;
}

}  // namespace stowage::placement
