// HistoryStore: keeps the History in a ConfigMap, so that it outlives the leader. Each write names
// the version that it has read. So a former leader cannot overwrite the moves of the new one. Not
// thread safe. Ownership: cluster, clock and history outlive it.
#pragma once

#include <string>

#include "rebalancing/cluster.h"
#include "rebalancing/history.h"

namespace stowage::rebalancing {

class HistoryStore {
 public:
  HistoryStore(Cluster& cluster, const base::Clock& clock, History& history)
      : cluster_(cluster), clock_(clock), history_(history) {}

  // load() and save() succeed even if the API server refuses to store the history. See refusal().

  // Merges the stored history into this leader's, unless that has been done. After a refusal it
  // asks again now and then: an API server refuses everybody for a moment after its start.
  base::Status load();
  // Writes the history if it has changed. After an error, decide again: load() may add moves.
  base::Status save();

  // The next load() asks the API server again.
  void retryAfterRefusal() { needs_load_ |= !refusal_.empty(); }
  // Why the history is not stored; empty: it is.
  [[nodiscard]] const std::string& refusal() const { return refusal_; }

 private:
  void refused(const std::string& why);
  void merge(const std::string& json);

  Cluster& cluster_;
  const base::Clock& clock_;
  History& history_;
  StoredHistory stored_;
  bool needs_load_ = true;  // `stored_` may differ from the ConfigMap
  std::string refusal_;
  base::SteadyTime retry_at_{};
};

}  // namespace stowage::rebalancing
