// The timing of turns. A turn lasts from the release of a pod for a drain until the pod is evicted
// or given back. durations.h has the limits and their reasons. Pure functions.
#pragma once

#include <optional>

#include "drains/vocabulary.h"

namespace stowage::drains {

// How long a surge pod may take to become ready. Both times are zero if there is no surge pod, or
// if it has crashed.
struct StartAllowance {
  base::Duration expected = {};  // By its startupProbes, or by the time that the old pod needed.
  base::Duration progress_deadline = {};
};
StartAllowance startAllowanceOf(const Workloads& workloads, const ReleasedPod& released);

// The leader measures all ages itself, so that editing an annotation extends no turn.
struct Turn {
  bool is_draining = false;   // Otherwise the node is only cordoned.
  bool is_contended = false;  // Other pods wait for a turn.
  bool is_scarce = false;     // The surge pod could take capacity or quota from other pods.
  bool has_surge_pod = false;
  base::Duration age = {};
  std::optional<base::Duration> ready_for = {};  // Not set while the surge pod is starting.
  base::Duration cordon_age = {};
  int failed_starts = 0;  // The number of earlier turns in which no surge pod became ready.
  StartAllowance allowance = {};
};

// Returns whether the surge pod is known to be slow, and has not yet exceeded its usual time.
bool isStartingAsExpected(const Turn& turn);
std::optional<GiveBack> whyTurnEnds(const Turn& turn, const config::StartFirstConfig& settings);
// Returns how long the pod waits for its next turn.
base::Duration pauseAfter(const Turn& turn, GiveBack::Cause cause,
                          const config::StartFirstConfig& settings);

}  // namespace stowage::drains
