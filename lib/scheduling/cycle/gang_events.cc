// The part of GangCycle that follows changes of gangs. A thousand arriving members must not cost
// a thousand passes over the gang, so most events touch one member.

#include "scheduling/algorithm/gangs/gang_checks.h"
#include "scheduling/cycle/gang_cycle.h"
#include "scheduling/framework/unschedulable_plugins.h"

namespace stowage::scheduling {
namespace {

constexpr std::string_view kGangUpdate = "PodGroupUpdate";

bool waitsForGang(const QueuedPod& entry) {
  return entry.place == Place::kUnschedulable &&
         (entry.unschedulable_plugins & (kGangRejector | kIncompleteGangRejector)) != 0;
}

}  // namespace

void GangCycle::onPodUpdate(const kubeapi::PodPtr& pod) {
  if (pod->meta.deletion_time) noteLoss(pod->meta.uid);
  const std::vector<GangKey> keys = context_.cache.gangs().setPod(pod);
  if (keys.empty()) return;
  for (const GangKey& key : keys) changed(key);
  QueuedPod* entry = context_.queue.find(pod->meta.uid);
  if (entry == nullptr) return;
  const Gang* gang = context_.cache.gangs().of(pod->meta.uid);
  context_.queue.setCompletesGang(*entry, gang != nullptr && gang->partial());
  context_.queue.requeue(*entry, kGangUpdate);
}

void GangCycle::onPodDelete(const kubeapi::Pod& last_known) {
  noteLoss(last_known.meta.uid);
  for (const GangKey& key : context_.cache.gangs().removePod(last_known.meta.uid)) changed(key);
  holds_.onPodLeft(last_known);
}

void GangCycle::noteLoss(const Symbol& uid) {
  const Gang* gang = context_.cache.gangs().of(uid);
  if (gang == nullptr) return;
  const kubeapi::PodPtr& member = gang->members.at(uid);
  if (!member->spec.node_name.empty()) holds_.losing(*gang, member);
}

void GangCycle::onChange(const kubeapi::ObjectChange<kubeapi::WorkloadController>& change) {
  for (const GangKey& key : context_.cache.gangs().setJob(change)) changed(key);
}

void GangCycle::onChange(const kubeapi::ObjectChange<kubeapi::ResourceQuota>& change) {
  GangTable& table = context_.cache.gangs();
  table.setQuota(change);
  const Symbol& ns = change.latest()->meta.ns;
  status_.quotaChanged(ns);
  for (auto& [key, state] : states_) {
    if (key.ns != ns || !state.waits) continue;
    const Gang& gang = *table.find(key);
    if (state.over_quota) requeueMembers(gang, state);
    if (isIncomplete(gang) && !unreported_.contains(key)) reportLater(key);
  }
}

void GangCycle::trackSucceeded(const kubeapi::PodPtr& pod, bool exists) {
  if (pod == nullptr || pod->status.phase.view() != "Succeeded") return;
  const auto run = gangRunOf(*pod);
  if (!run) return;
  context_.cache.gangs().setSucceeded(pod->meta.uid, *run, exists);
  changed(run->gang);
}

void GangCycle::onObject(const GangKey& key, kubeapi::PodGroupPtr object) {
  if (!context_.cache.gangs().setObject(key, std::move(object))) return status_.changed(key);
  if (const auto state = states_.find(key); state != states_.end())
    state->second.backoff_until = {};
  changed(key);
}

void GangCycle::onAccess(GangApi api, const std::string& refusal) {
  GangTable& table = context_.cache.gangs();
  if (table.outage(api) == refusal) return;
  table.setOutage(api, refusal);
  for (const auto& [key, gang] : table.all()) {
    if (key.api == api && !gang.known()) changed(key);
  }
}

void GangCycle::onProfilesChange() {
  for (const auto& [key, gang] : context_.cache.gangs().all()) {
    status_.changed(key);
    holds_.changed(key);
  }
  idle_.settingsChanged();
}

void GangCycle::changed(const GangKey& key) {
  status_.changed(key);
  holds_.changed(key);
  idle_.changed(key);
  const Gang* gang = context_.cache.gangs().find(key);
  if (gang == nullptr || gang->members.empty()) {
    if (const auto state = states_.extract(key); state && state.mapped().turn)
      backing_off_.erase(*state.mapped().turn);
    unreported_.erase(key);
    return;
  }
  State& state = states_[key];
  // A last wave is the remaining pods of a job, fewer than the gang's minimum. Their number is
  // unknown, so the controller gets time to create them all.
  if (isLastWave(*gang))
    state.backoff_until = context_.clock.now() + context_.options.incomplete_gang_delay;
  if (state.barrier != nullptr &&
      (!gang->known() || missingOf(*gang) > std::max<std::int64_t>(state.missing, 1)))
    binding_.cancelGang(*state.barrier, "it needs more pods than were placed, or was deleted");
  if (std::exchange(state.partial, gang->partial()) != gang->partial()) {
    for (const auto& [uid, pod] : gang->members) {
      if (QueuedPod* entry = context_.queue.find(uid))
        context_.queue.setCompletesGang(*entry, state.partial);
    }
  }
  if (state.waits) requeueMembers(*gang, state);
}

// Until the gang has started, one due member is enough, because its attempt includes the others.
void GangCycle::requeueMembers(const Gang& gang, State& state) {
  for (const auto& [uid, pod] : gang.members) {
    QueuedPod* entry = context_.queue.find(uid);
    if (entry == nullptr || entry->held) continue;
    if (waitsForGang(*entry)) context_.queue.requeue(*entry, kGangUpdate);
    const bool due = entry->place == Place::kActive || entry->place == Place::kBackoff;
    if (due && !gang.started()) return;
  }
  state.waits = false;
}

// Waiting for missing members does not count as an attempt, and does not lengthen the backoff.
void GangCycle::waitUntilComplete(QueuedPod& popped, const Gang& gang) {
  waitForEvent(context_, popped, kIncompleteGangRejector);
  --popped.attempts;
  --popped.unschedulable_count;
  popped.backoff_until = {};
  if (popped.attempts == 0) popped.first_attempt.reset();
  states_[gang.key].waits = true;
  reportLater(gang.key);
}

void GangCycle::reportLater(const GangKey& key) {
  const base::SteadyTime due = context_.clock.now() + context_.options.incomplete_gang_delay;
  unreported_[key] = due;
  next_report_ = std::min(next_report_, due);
}

void GangCycle::reportGauges(bool leading) {
  status_.reportGauges(leading);
  idle_.reportGauges(leading);
}

void GangCycle::report() {
  idle_.act();
  holds_.refresh();
  status_.flush();
  const base::SteadyTime now = context_.clock.now();
  if (now < next_report_) return;
  next_report_ = base::SteadyTime::max();
  const GangTable& table = context_.cache.gangs();
  std::erase_if(unreported_, [&](const auto& item) {
    if (item.second > now) {
      next_report_ = std::min(next_report_, item.second);
      return false;
    }
    const Gang& gang = *table.find(item.first);
    if (const std::string why = whyIncomplete(table, gang); !why.empty()) {
      for (QueuedPod* member : waitingMembers(gang)) {
        if (!member->held) tell(*member, AttemptResult::kUnschedulable, why);
      }
    }
    return true;
  });
}

}  // namespace stowage::scheduling
