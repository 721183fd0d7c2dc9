#include "scheduling/algorithm/preemption/gang_victims.h"

#include <algorithm>
#include <unordered_set>

namespace stowage::scheduling {

void GangVictims::look(const NodeInfo& node) {
  if (cache_.gangs().all().empty()) return;
  std::unordered_map<const Gang*, std::int64_t> here;
  for (const CachedPod* pod : node.pods) {
    const Gang* gang = cache_.gangs().of(pod->pod->meta.uid);
    if (gang != nullptr && gang->known()) ++here[gang];
  }
  for (const auto& [gang, count] : here) {
    const auto [at, is_new] = standings_.try_emplace(gang);
    Standing& standing = at->second;
    standing.here = count;
    if (!is_new) continue;
    std::unordered_set<const NodeInfo*> nodes;
    std::int64_t placed = 0;
    for (const auto& [uid, member] : gang->members) {
      const CachedPod* cached = cache_.find(uid);
      if (cached == nullptr || cached->node == nullptr) continue;
      ++placed;
      nodes.insert(cached->node);
    }
    standing.nodes = nodes.size();
    standing.spare = placed + static_cast<std::int64_t>(gang->completed) -
                     static_cast<std::int64_t>(gang->spec.min_count);
    // A gang that is evicted as a whole has no spare members.
    if (gang->spec.disrupted_as_a_whole) standing.spare = std::min<std::int64_t>(standing.spare, 0);
    // A gang of one is like any pod.
    if (placed == 1 && standing.spare == 0) standing.spare = 1;
  }
}

const GangVictims::Standing* GangVictims::standingOf(const kubeapi::Pod& pod) const {
  if (standings_.empty()) return nullptr;
  const auto found = standings_.find(cache_.gangs().of(pod.meta.uid));
  return found == standings_.end() ? nullptr : &found->second;
}

VictimRole GangVictims::roleOf(const kubeapi::Pod& pod) const {
  if (prefers_leaving_ && pod.meta.deletion_time) return VictimRole::kIdle;
  const Standing* standing = standingOf(pod);
  if (standing == nullptr || standing->spare >= standing->here) return VictimRole::kAlone;
  if (standing->spare < 0) return VictimRole::kIdle;
  return standing->spare > 0 ? VictimRole::kPartlySpare : VictimRole::kEssential;
}

GangLoss GangVictims::lossBy(std::span<const kubeapi::PodPtr> victims) const {
  GangLoss loss;
  std::unordered_map<const Standing*, std::int64_t> lost;
  loss.idle = true;
  for (const kubeapi::PodPtr& victim : victims) {
    loss.idle &= roleOf(*victim) == VictimRole::kIdle;
    if (const Standing* standing = standingOf(*victim)) ++lost[standing];
  }
  for (const auto& [standing, count] : lost) {
    if (standing->spare < 0 || count <= standing->spare) continue;
    ++loss.broken;
    // Prefer the smallest gang that frees enough nodes. A gang with too few nodes ranks behind all
    // of those, because a second gang would have to be broken, too.
    loss.misfit += standing->nodes >= missing_ ? standing->nodes - missing_
                                               : cache_.nodeCount() + missing_ - standing->nodes;
  }
  return loss;
}

std::size_t gangsBrokenBy(const ClusterCache& cache, std::span<const kubeapi::PodPtr> victims) {
  GangVictims gangs(cache, 1, false);
  for (const kubeapi::PodPtr& victim : victims) {
    const CachedPod* cached = cache.find(victim->meta.uid);
    if (cached != nullptr && cached->node != nullptr) gangs.look(*cached->node);
  }
  return gangs.lossBy(victims).broken;
}

}  // namespace stowage::scheduling
