// GangVictims computes how evicting pods would affect their gangs. A gang is broken if it falls
// below its minimum. The object reads the cache, including the tentative changes of an open Trial,
// and lives for one search for victims.
#pragma once

#include <cstdint>
#include <span>
#include <unordered_map>

#include "scheduling/algorithm/preemption/select_victims.h"
#include "scheduling/cache/cluster_cache.h"

namespace stowage::scheduling {

class GangVictims {
 public:
  // `missing` is the number of pods for which the preemptor still needs capacity. If
  // `prefers_leaving` is set, a pod that is already terminating counts as no loss.
  GangVictims(const ClusterCache& cache, std::size_t missing, bool prefers_leaving)
      : cache_(cache), missing_(missing), prefers_leaving_(prefers_leaving) {}

  // Counts the gang members on the node. Call this before a Trial removes pods from it.
  void look(const NodeInfo& node);
  // The pod must be on the node that was last passed to look().
  [[nodiscard]] VictimRole roleOf(const kubeapi::Pod& pod) const;
  // `victims` are pods of that node, and any members of their gangs that are evicted with them.
  [[nodiscard]] GangLoss lossBy(std::span<const kubeapi::PodPtr> victims) const;

 private:
  struct Standing {
    // Placed members above the minimum. It is negative if the gang is already broken.
    std::int64_t spare = 0;
    std::size_t nodes = 0;
    std::int64_t here = 0;  // members on the node of look()
  };
  // Returns null unless the pod belongs to a gang that look() has seen.
  [[nodiscard]] const Standing* standingOf(const kubeapi::Pod& pod) const;

  const ClusterCache& cache_;
  const std::size_t missing_;
  const bool prefers_leaving_;
  std::unordered_map<const Gang*, Standing> standings_;
};

// Returns how many gangs would fall below their minimum if these victims were evicted.
std::size_t gangsBrokenBy(const ClusterCache& cache, std::span<const kubeapi::PodPtr> victims);

}  // namespace stowage::scheduling
