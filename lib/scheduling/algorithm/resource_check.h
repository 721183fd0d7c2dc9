// ResourceCheck: a shortcut for pods to which other pods matter only through their requests.
//
// Preemption and reservations ask whether a pod would fit if other pods left a node or joined it.
// A Trial answers that for any pod, but it has to update the cache and its label indexes. If only
// resources decide, a ResourceBalance gives the same answer with a few additions.
//
// An instance serves one attempt, during which no pod may be added to the cache permanently.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "scheduling/algorithm/resource_balance.h"
#include "scheduling/framework/profile_runner.h"
#include "scheduling/queue/reservation.h"

namespace stowage::scheduling {

class ResourceCheck {
 public:
  ResourceCheck(const ClusterCache& cache, ProfileRunner& profile, const Attempt& attempt);

  // Returns false if the pod has host ports, volumes or devices, or if a rule between pods
  // concerns it.
  [[nodiscard]] bool applies() const { return requests_ != nullptr; }
  // Returns what is left on a node after the pod and the reservations, or nullopt if a Trial is
  // needed. `now` is the node with the result of its filters.
  [[nodiscard]] std::optional<ResourceBalance> balanceOn(
      const NodeFilterResult& now, std::span<const Reservation* const> reservations) const;
  // Returns the result that the filters would have on a node with this balance.
  [[nodiscard]] placement::FilterResult resultOf(const ResourceBalance& balance) const;

 private:
  const ClusterCache& cache_;
  std::uint8_t rule_;  // The position of NodeResourcesFit among the filters, if applies().
  const placement::Requests* requests_ = nullptr;
};

}  // namespace stowage::scheduling
