#include "explain/causes/causes.h"

#include <utility>

namespace stowage::explain {

Cause causeOf(const StuckPod& stuck) {
  if (!stuck.found.refusal.empty() || stuck.facts.nodes().empty()) return {};
  for (const auto find : {lostVolume, nodesNotStarted, stuckRollout, brokenDevicePlugin,
                          fullNodeOfDaemon, fullNodeOfFollowedPod, fullNodeOfNodeBoundPod}) {
    if (std::optional<Cause> cause = find(stuck)) return std::move(*cause);
  }
  return {};
}

}  // namespace stowage::explain
