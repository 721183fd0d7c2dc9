// GangVictims: what the loss of pods means for their gangs. Reads the cache as it is, with any open
// trial. Lives for one search for victims.
#pragma once

#include <cstdint>
#include <span>
#include <unordered_map>

#include "scheduling/algorithm/preemption/select_victims.h"
#include "scheduling/cache/cluster_cache.h"

namespace stowage::scheduling {

class GangVictims {
 public:
  // `missing`: the pods for which the preemptor still needs room. `prefers_leaving`: a pod that
  // terminates already is no loss.
  GangVictims(const ClusterCache& cache, std::size_t missing, bool prefers_leaving)
      : cache_(cache), missing_(missing), prefers_leaving_(prefers_leaving) {}

  // Call it before a trial takes pods off the node.
  void look(const NodeInfo& node);
  // Of a pod of that node.
  [[nodiscard]] VictimRole roleOf(const kubeapi::Pod& pod) const;
  // For victims of that node and their siblings.
  [[nodiscard]] GangLoss lossBy(std::span<const kubeapi::PodPtr> victims) const;

 private:
  struct Standing {
    std::int64_t spare = 0;  // members on nodes above the minimum; negative: it is broken already
    std::size_t nodes = 0;
    std::int64_t here = 0;  // members on the node of look()
  };
  // Null: the pod is in no gang that its loss could break.
  [[nodiscard]] const Standing* standingOf(const kubeapi::Pod& pod) const;

  const ClusterCache& cache_;
  const std::size_t missing_;
  const bool prefers_leaving_;
  std::unordered_map<const Gang*, Standing> standings_;
};

// The gangs that have their minimum in the cache, and lose it with these victims.
std::size_t gangsBrokenBy(const ClusterCache& cache, std::span<const kubeapi::PodPtr> victims);

}  // namespace stowage::scheduling
