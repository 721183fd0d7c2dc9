// This part of GangCycle keeps a gang's position in the queue during its backoff. The backoff saves
// the status patches of futile attempts, but must not let lower-ranked pods take freed capacity.

#include <algorithm>

#include "scheduling/algorithm/gangs/gang_checks.h"
#include "scheduling/cycle/gang_cycle.h"

namespace stowage::scheduling {

void GangCycle::noteResult(const Gang& gang, const Members& members, const GangDecision& decision) {
  using Outcome = GangDecision::Outcome;
  using Tried = GangHolds::Tried;
  const bool lacks_room = decision.outcome == Outcome::kUnschedulable && !decision.over_quota;
  holds_.tried(gang, lacks_room                            ? Tried::kLacksRoom
                     : decision.outcome == Outcome::kPlace ? Tried::kPlaced
                                                           : Tried::kOtherwise);
  idle_.tried(gang.key, lacks_room);
  State& state = states_[gang.key];
  state.over_quota = decision.over_quota;
  state.room_events = context_.room_events;
  if (const auto turn = std::exchange(state.turn, std::nullopt)) backing_off_.erase(*turn);
  if (!lacks_room || context_.options.simulated) return;
  const auto priority = [](const QueuedPod* member) { return member->pod->spec.priority; };
  backing_off_.insert(state.turn.emplace(priority(std::ranges::max(members, {}, priority)),
                                         gang.partial(), gang.key));
}

bool GangCycle::fitsNow(const Gang& gang, const Members& members) {
  if (members.empty() || isIncomplete(gang) || std::ranges::any_of(members, &QueuedPod::held))
    return false;
  std::vector<GangMember> shapes;
  shapes.reserve(members.size());
  for (const QueuedPod* member : members) shapes.push_back({member->pod, member->shape});
  const std::size_t others = gang.members.size() - members.size();
  const std::size_t needed =
      std::min(minimumOf(gang) - std::min(minimumOf(gang) - 1, others), members.size());
  if (!mayFit(context_.cache, *context_.profiles[members.front()->profile], shapes, needed, {}) ||
      context_.clock.now() < pace_.next() || refusalOf(gang, members))
    return false;
  ClusterView view = cluster_;
  view.preemption = nullptr;
  return pace_.run(context_.cache.steps(), context_.clock.now(), [&] {
    GangProgress progress;
    return decideMembers(view, gang, members, progress).outcome == GangDecision::Outcome::kPlace;
  });
}

bool GangCycle::letsGangGoFirst(const QueuedPod& popped) {
  const std::pair rank(popped.pod->spec.priority, popped.completes_gang);
  for (const auto& [priority, partial, key] : backing_off_) {
    if (std::pair(priority, partial) <= rank) break;
    State& state = states_.at(key);
    if (std::exchange(state.room_events, context_.room_events) == context_.room_events ||
        state.backoff_until <= context_.clock.now())
      continue;
    const Gang& gang = *context_.cache.gangs().find(key);
    const Members members = waitingMembers(gang);
    if (gang.members.contains(popped.pod->meta.uid) || !fitsNow(gang, members)) continue;
    state.backoff_until = {};
    for (QueuedPod* member : members) context_.queue.activate(*member, "AssignedPodDelete");
    return true;
  }
  return false;
}

}  // namespace stowage::scheduling
