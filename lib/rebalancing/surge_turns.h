// The timing of turns. A turn lasts from the release of a pod for a drain until the pod is evicted
// or given back. docs/guides/start-first.md has the resulting table. Pure functions.
#pragma once

#include <optional>

#include "rebalancing/release_review.h"

namespace stowage::rebalancing {

// All times are measured by the leader, so that no tenant can extend a turn.
struct Turn {
  bool is_draining = false;   // Otherwise the node is only cordoned.
  bool is_contended = false;  // Other pods wait for a turn.
  bool is_scarce = false;     // The surge pod could take capacity or quota from other pods.
  bool has_surge_pod = false;
  base::Duration age = {};
  std::optional<base::Duration> ready_for = {};  // Not set while the surge pod is starting.
  base::Duration cordon_age = {};
  int failed_starts = 0;  // The number of earlier turns in which no surge pod became ready.
};

std::optional<GiveBack> whyTurnEnds(const Turn& turn, const config::StartFirstConfig& settings);
// Returns how long the pod waits for its next turn.
base::Duration pauseAfter(const Turn& turn, GiveBack::Cause cause,
                          const config::StartFirstConfig& settings);

}  // namespace stowage::rebalancing
