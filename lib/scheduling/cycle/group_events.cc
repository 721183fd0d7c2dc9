// The part of GroupCycle that follows changes of groups. A thousand arriving members must not cost
// a thousand passes over the group, so most events touch one member.

#include "scheduling/algorithm/groups/group_checks.h"
#include "scheduling/cycle/group_cycle.h"
#include "scheduling/framework/unschedulable_plugins.h"

namespace stowage::scheduling {
namespace {

constexpr std::string_view kGroupUpdate = "PodGroupUpdate";

bool waitsForGroup(const QueuedPod& entry) {
  return entry.place == Place::kUnschedulable &&
         (entry.unschedulable_plugins & (kGroupRejector | kIncompleteGroupRejector)) != 0;
}

}  // namespace

void GroupCycle::onPodUpdate(const kubeapi::PodPtr& pod) {
  const std::vector<GroupKey> keys = context_.cache.groups().setPod(pod);
  if (keys.empty()) return;
  for (const GroupKey& key : keys) changed(key);
  QueuedPod* entry = context_.queue.find(pod->meta.uid);
  if (entry == nullptr) return;
  const Group* group = context_.cache.groups().of(pod->meta.uid);
  context_.queue.setCompletesGroup(*entry, group != nullptr && group->partial());
  context_.queue.requeue(*entry, kGroupUpdate);
}

void GroupCycle::onPodDelete(const Symbol& uid) {
  for (const GroupKey& key : context_.cache.groups().removePod(uid)) changed(key);
}

void GroupCycle::trackSucceeded(const kubeapi::PodPtr& pod, bool exists) {
  if (pod == nullptr || pod->status.phase.view() != "Succeeded") return;
  const auto run = groupRunOf(*pod);
  if (!run) return;
  context_.cache.groups().setSucceeded(pod->meta.uid, *run, exists);
  changed(run->group);
}

void GroupCycle::onObject(const GroupKey& key, kubeapi::PodGroupPtr object) {
  if (!context_.cache.groups().setObject(key, std::move(object))) return status_.changed(key);
  if (const auto state = states_.find(key); state != states_.end())
    state->second.backoff_until = {};
  changed(key);
}

void GroupCycle::onAccess(GroupApi api, const std::string& refusal) {
  GroupTable& table = context_.cache.groups();
  if (table.outage(api) == refusal) return;
  table.setOutage(api, refusal);
  for (const auto& [key, group] : table.all()) {
    if (key.api == api && !group.known()) changed(key);
  }
}

void GroupCycle::onProfilesChange() {
  for (const auto& [key, group] : context_.cache.groups().all()) status_.changed(key);
}

void GroupCycle::changed(const GroupKey& key) {
  status_.changed(key);
  const Group* group = context_.cache.groups().find(key);
  if (group == nullptr || group->members.empty()) {
    states_.erase(key);
    unreported_.erase(key);
    return;
  }
  State& state = states_[key];
  // The size of a wave is not known, so its controller gets time to create the other pods.
  if (isLastWave(*group))
    state.backoff_until = context_.clock.now() + context_.options.incomplete_group_delay;
  if (state.barrier != nullptr &&
      (!group->known() || missingOf(*group) > std::max<std::int64_t>(state.missing, 1)))
    binding_.cancelGroup(*state.barrier, "it needs more pods than were placed, or was deleted");
  if (std::exchange(state.partial, group->partial()) != group->partial()) {
    for (const auto& [uid, pod] : group->members) {
      if (QueuedPod* entry = context_.queue.find(uid))
        context_.queue.setCompletesGroup(*entry, state.partial);
    }
  }
  if (state.waits) requeueMembers(*group, state);
}

// Until the group has started, one member brings the others.
void GroupCycle::requeueMembers(const Group& group, State& state) {
  for (const auto& [uid, pod] : group.members) {
    QueuedPod* entry = context_.queue.find(uid);
    if (entry == nullptr || entry->held) continue;
    if (waitsForGroup(*entry)) context_.queue.requeue(*entry, kGroupUpdate);
    const bool due = entry->place == Place::kActive || entry->place == Place::kBackoff;
    if (due && !group.started()) return;
  }
  state.waits = false;
}

// The wait is no attempt, and does not lengthen the backoff.
void GroupCycle::waitUntilComplete(QueuedPod& popped, const Group& group) {
  waitForEvent(context_, popped, kIncompleteGroupRejector);
  --popped.attempts;
  --popped.unschedulable_count;
  popped.backoff_until = {};
  if (popped.attempts == 0) popped.first_attempt.reset();
  states_[group.key].waits = true;
  const base::SteadyTime due = context_.clock.now() + context_.options.incomplete_group_delay;
  unreported_[group.key] = due;
  next_report_ = std::min(next_report_, due);
}

void GroupCycle::report() {
  status_.flush();
  const base::SteadyTime now = context_.clock.now();
  if (now < next_report_) return;
  next_report_ = base::SteadyTime::max();
  const GroupTable& table = context_.cache.groups();
  std::erase_if(unreported_, [&](const auto& item) {
    if (item.second > now) {
      next_report_ = std::min(next_report_, item.second);
      return false;
    }
    const Group& group = *table.find(item.first);
    if (const std::string why = whyIncomplete(table, group); !why.empty()) {
      for (QueuedPod* member : waitingMembers(group)) {
        if (!member->held) tell(*member, AttemptResult::kUnschedulable, why);
      }
    }
    return true;
  });
}

}  // namespace stowage::scheduling
