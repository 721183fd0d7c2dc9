// ResourceBalance: how much of each resource that a pod needs would be left on one node. If
// only resources decide, the search for victims uses these sums, and does not change the cache.
// Value type. It is valid until the node's pods change.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "placement/cluster_state.h"
#include "scheduling/cache/node_info.h"

namespace stowage::scheduling {

class ResourceBalance {
 public:
  ResourceBalance() { entries_.reserve(placement::kFirstScalar); }

  // Starts to count a resource. All other resources are ignored.
  void track(placement::ResourceId resource, std::int64_t left) {
    entries_.push_back({resource, left});
  }
  // Counts the pod with `requests` instead of its requests in the cache.
  void countAs(const CachedPod& pod, placement::Requests requests) {
    overrides_[&pod] = std::move(requests);
  }

  void place(const placement::Requests& requests) { add(requests, -1); }
  void place(const CachedPod& pod) { add(requestsOf(pod), -1); }
  void remove(const CachedPod& pod) { add(requestsOf(pod), 1); }

  [[nodiscard]] bool fits() const {
    return std::ranges::all_of(entries_, [](const Entry& entry) { return entry.left >= 0; });
  }
  [[nodiscard]] std::vector<placement::ResourceId> insufficient() const {
    std::vector<placement::ResourceId> resources;
    for (const Entry& entry : entries_) {
      if (entry.left < 0) resources.push_back(entry.resource);
    }
    return resources;
  }

 private:
  // Sums of this type cannot overflow, even if every pod requests the largest amount.
  __extension__ using Wide = __int128;
  struct Entry {
    placement::ResourceId resource;
    Wide left;
  };

  [[nodiscard]] const placement::Requests& requestsOf(const CachedPod& pod) const {
    const auto found = overrides_.find(&pod);
    return found == overrides_.end() ? pod.requests->amounts() : found->second;
  }
  void add(const placement::Requests& requests, Wide sign) {
    for (Entry& entry : entries_) {
      if (entry.resource == placement::kPods) entry.left += sign;
      for (const placement::Amount& amount : requests.amounts) {
        if (amount.resource == entry.resource) entry.left += sign * amount.value;
      }
    }
  }

  std::vector<Entry> entries_;
  std::map<const CachedPod*, placement::Requests> overrides_;
};

}  // namespace stowage::scheduling
