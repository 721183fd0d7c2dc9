#include "scheduling/algorithm/gangs/reprieve.h"

#include <algorithm>
#include <unordered_map>

#include "scheduling/algorithm/preemption/victim_order.h"
#include "scheduling/cache/trial.h"

namespace stowage::scheduling {
namespace {

// Each victim that may be needless costs a decision for every member.
constexpr std::size_t kMaxReprieveDecisions = 20'000;

// The victims that are spared together, the most important first.
std::vector<std::vector<const CachedPod*>> reprieveUnits(const ClusterCache& cache,
                                                         std::vector<kubeapi::PodPtr> victims) {
  std::ranges::sort(victims, [](const auto& a, const auto& b) { return moreImportant(*a, *b); });
  std::vector<std::vector<const CachedPod*>> units;
  std::unordered_map<const Gang*, std::size_t> of_gang;
  for (const kubeapi::PodPtr& victim : victims) {
    const Gang* gang = cache.gangs().of(victim->meta.uid);
    const bool whole = gang != nullptr && gang->spec.disrupted_as_a_whole;
    const std::size_t unit =
        whole ? of_gang.try_emplace(gang, units.size()).first->second : units.size();
    if (unit == units.size()) units.emplace_back();
    units[unit].push_back(cache.find(victim->meta.uid));
  }
  return units;
}

}  // namespace

void reprieveVictims(ClusterView view, ProfileRunner& profile, std::size_t needed,
                     const GangAttempt& gang, MemberTrial& found) {
  const auto units = reprieveUnits(view.cache, found.victims);
  if (units.size() < 2) return;
  view.preemption = nullptr;
  Trial trial(view.cache);
  for (const kubeapi::PodPtr& victim : found.victims)
    trial.takeOff(*view.cache.find(victim->meta.uid));
  std::size_t decisions = 0;
  for (const auto& unit : units) {
    if (decisions >= kMaxReprieveDecisions) return;
    if (unit.front()->pod->meta.deletion_time) continue;
    for (const CachedPod* pod : unit) trial.putBack(*pod);
    MemberTrial without;
    if (mayFit(view.cache, profile, found.placed, needed, gang.domain)) {
      decisions += found.placed.size();
      std::vector<GangMember> members = found.placed;
      for (GangMember& member : members)
        member.nominated_node = view.cache.nodeAt(member.node).name;
      view.cache.steps().repeat(
          [&] { without = tryMembers(view, profile, members, needed, gang); });
    }
    if (without.placed.size() < needed) {
      for (const CachedPod* pod : unit) trial.takeOff(*pod);
      continue;
    }
    found.placed = std::move(without.placed);
    std::erase_if(found.victims, [&](const kubeapi::PodPtr& victim) {
      return view.cache.find(victim->meta.uid)->node != nullptr;
    });
  }
}

}  // namespace stowage::scheduling
