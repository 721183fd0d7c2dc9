// ResourceTable maps resource names to columns of placement::ClusterState, and ResolvedRequests
// holds a pod's requests by column. Only nodes create columns. A request for a resource that no
// node offers is stored separately as "absent", so that names written by tenants never grow the
// state. Single-threaded; the table outlives every ResolvedRequests made with it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "kubeapi/resources.h"
#include "placement/cluster_state.h"

namespace stowage::scheduling {

using base::Symbol;

class ResourceTable {
 public:
  // Limits the distinct resource names of all nodes. Further names are ignored, with one warning.
  static constexpr std::size_t kMaxNames = 1024;

  explicit ResourceTable(placement::ClusterState& state) : state_(state) {}
  ResourceTable(const ResourceTable&) = delete;
  ResourceTable& operator=(const ResourceTable&) = delete;

  // Returns the column of a resource that a node offers, and sets `opened` if the column is new.
  // Returns nullopt if there are too many names. The caller must release() the column.
  std::optional<placement::ResourceId> open(const Symbol& name, bool& opened);
  // The column of `name` when it has one, held until release(); nullopt otherwise.
  std::optional<placement::ResourceId> holdKnown(const Symbol& name);
  void release(placement::ResourceId resource);

  [[nodiscard]] placement::ClusterState& state() { return state_; }
  [[nodiscard]] std::size_t names() const { return by_name_.size(); }

 private:
  struct Held {
    placement::ResourceId resource = 0;
    std::size_t references = 0;
  };
  placement::ClusterState& state_;
  std::unordered_map<Symbol, Held> by_name_;  // scalar resources only
  bool limit_logged_ = false;
};

// Column of cpu, memory, ephemeral-storage and pods, which are always there.
std::optional<placement::ResourceId> fixedResource(const Symbol& name);

// Immutable, so that pods with the same scheduling requirements (shape) can share one object.
class ResolvedRequests {
 public:
  // Omits zero amounts, and names that are not valid node resources.
  ResolvedRequests(ResourceTable& table, const kubeapi::ResourceAmounts& amounts,
                   std::int64_t non_zero_cpu, std::int64_t non_zero_memory);
  ~ResolvedRequests();
  ResolvedRequests(const ResolvedRequests&) = delete;
  ResolvedRequests& operator=(const ResolvedRequests&) = delete;

  [[nodiscard]] const placement::Requests& amounts() const { return requests_; }
  // Requested names that no node offered when this was made, sorted, amounts above zero.
  [[nodiscard]] const std::vector<std::pair<Symbol, std::int64_t>>& absent() const {
    return absent_;
  }
  [[nodiscard]] bool sameAs(const ResolvedRequests& other) const {
    return requests_ == other.requests_ && absent_ == other.absent_;
  }

 private:
  ResourceTable& table_;
  placement::Requests requests_;
  std::vector<std::pair<Symbol, std::int64_t>> absent_;
};

}  // namespace stowage::scheduling
