#include "scheduling/cycle/group_cycle.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "scheduling/algorithm/groups/group_checks.h"
#include "scheduling/cache/trial.h"
#include "scheduling/cycle/before_attempt.h"
#include "scheduling/framework/unschedulable_plugins.h"
#include "scheduling/state/nominations.h"

namespace stowage::scheduling {
namespace {

using GroupOutcome = GroupDecision::Outcome;

constexpr const char* kGroupUnschedulable = "pod group is unschedulable, ";
// Events are kept for an hour.
constexpr base::Duration kRemindAfter = std::chrono::minutes(30);
// The time that the disruption controller gets to count an eviction in the status of a budget.
constexpr base::Duration kBudgetLag = std::chrono::seconds(5);
// Without a backoff, each deleted pod can cost a patch for every waiting member.
constexpr std::size_t kMostWithoutBackoff = 16;

}  // namespace

GroupCycle::GroupCycle(Context& context, const ClusterView& cluster, StatusReporter& reporter,
                       BindingCycle& binding, Evictions& evictions, MoveReservations& moves,
                       base::MetricSink& metrics)
    : context_(context),
      cluster_(cluster),
      reporter_(reporter),
      binding_(binding),
      evictions_(evictions),
      moves_(moves),
      status_(context, metrics) {
  std::size_t i = 0;
  for (const char* result : {"scheduled", "unschedulable", "error"}) {
    attempts_.at(i++) = &metrics.counter(
        "stowage_scheduler_pod_group_attempts_total",
        "Attempts to place the waiting members of a pod group together, by result.",
        {{"result", result}});
  }
}

bool GroupCycle::schedule(QueuedPod& popped, const Group& group) {
  if (isDecidedAlone(group, *popped.pod)) return false;
  const State& state = states_[group.key];
  const base::SteadyTime now = attempt_started_ = context_.clock.now();
  if (isIncomplete(group)) {
    waitUntilComplete(popped, group);
    return true;
  }
  // Without the backoff of the group, each deleted pod would cost an attempt for every member.
  if (now < state.backoff_until) {
    context_.queue.delay(popped, state.backoff_until);
    return true;
  }
  const bool starting =
      state.barrier != nullptr && state.barrier->state == GroupBarrier::State::kClosed;
  const Members members = starting ? Members() : waitingMembers(group);
  if (starting || std::ranges::any_of(members, &QueuedPod::held)) {
    context_.queue.delay(popped, now + context_.options.pod_initial_backoff);
    return true;
  }
  if (const auto until = waitForObjects(members)) {
    context_.queue.delay(popped, *until);
    return true;
  }
  for (QueuedPod* member : members) {
    uncountUnschedulable(context_, *member);
    if (member != &popped) context_.queue.take(*member);
  }
  try {
    attempt(group, members);
  } catch (...) {
    // The caller isolates the popped pod alone.
    for (QueuedPod* member : members) {
      binding_.abandon(member->pod->meta.uid);
      if (member->place == Place::kInFlight &&
          context_.cache.find(member->pod->meta.uid) == nullptr)
        context_.queue.addAfterError(*member);
    }
    throw;
  }
  return true;
}

// The member whose object comes last brings the others.
std::optional<base::SteadyTime> GroupCycle::waitForObjects(const Members& members) {
  for (QueuedPod* member : members | std::views::reverse) {
    if (const auto until = runPreEnqueue(context_, *member)) return until;
  }
  for (QueuedPod* member : members) refreshShape(context_, *member);
  return std::nullopt;
}

// In the order of the queue.
GroupCycle::Members GroupCycle::waitingMembers(const Group& group) const {
  Members members;
  for (const auto& [uid, pod] : group.members) {
    QueuedPod* entry = context_.queue.find(uid);
    if (entry != nullptr && entry->place != Place::kGated && context_.cache.find(uid) == nullptr)
      members.push_back(entry);
  }
  std::ranges::sort(members, {}, &QueuedPod::sequence);
  return members;
}

std::optional<GroupCycle::Rejection> GroupCycle::refusalOf(const Group& group,
                                                           const Members& members) const {
  if (std::string why = whyRefused(cluster_, group, *members.front()->pod); !why.empty())
    return Rejection{AttemptResult::kError, std::move(why), kIncompleteGroupRejector};
  for (const QueuedPod* member : members) {
    if (const auto failure = cannotBeTried(context_, *member))
      return Rejection{failure->result,
                       fmt::format("pod {} of the pod group: {}", member->pod->meta.name.view(),
                                   failure->message),
                       kIncompleteGroupRejector | failure->unschedulable_plugins};
  }
  return std::nullopt;
}

GroupDecision GroupCycle::decideMembers(const ClusterView& view, const Group& group,
                                        const Members& members, GroupProgress& progress) const {
  std::vector<GroupMember> to_place;
  to_place.reserve(members.size());
  for (const QueuedPod* member : members)
    to_place.push_back({member->pod, member->shape, member->failed_nodes});
  return decideGroup(view, *context_.profiles[members.front()->profile], group, std::move(to_place),
                     progress);
}

std::uint64_t GroupCycle::versionOfCluster() const {
  return context_.cache.changes() + context_.nominator.version() + context_.rule_changes +
         context_.events;
}

void GroupCycle::attempt(const Group& group, const Members& members) {
  if (const auto rejection = refusalOf(group, members)) return reject(group, members, *rejection);
  if (!states_[group.key].paused_at) warnIfPartial(group, *members.front());
  const std::uint32_t profile = members.front()->profile;
  for (const QueuedPod* member : members) {
    if (member->attempts == 1) context_.profiles[profile]->arrived(member->shape);
  }
  State& state = states_[group.key];
  state.progress_is_stale |= state.paused_at && *state.paused_at != versionOfCluster();
  GroupDecision decision = decideMembers(cluster_, group, members, state.progress);
  if (decision.outcome == GroupOutcome::kOutOfSteps) {
    state.paused_at = versionOfCluster();
    for (QueuedPod* member : members) context_.queue.postpone(*member);
    return;
  }
  state.progress = {};
  state.paused_at.reset();
  const bool stale = std::exchange(state.progress_is_stale, false);
  if (decision.outcome != GroupOutcome::kPlace && !moves_.idle()) {
    moves_.giveWayIf([&] {
      GroupProgress progress;
      GroupDecision without = decideMembers(cluster_, group, members, progress);
      if (without.outcome != GroupOutcome::kOutOfSteps) decision = std::move(without);
      return decision.outcome == GroupOutcome::kPlace || decision.outcome == GroupOutcome::kPreempt;
    });
  }
  context_.metrics.evaluations(profile, *context_.profiles[profile]);
  const PluginSet plugins = decision.trial.plugins | kGroupRejector;
  switch (decision.outcome) {
    case GroupOutcome::kPlace:
      return place(group, members, decision);
    case GroupOutcome::kPreempt:
      return preempt(group, members, decision);
    case GroupOutcome::kWaitForVictims:
      for (QueuedPod* member : members) {
        member->unschedulable_count = 0;
        waitForEvent(context_, *member, plugins);
      }
      states_[group.key].waits = true;
      states_[group.key].backoff_until = members.front()->backoff_until;
      return;
    case GroupOutcome::kUnschedulable:
      for (const kubeapi::PodPtr& pod : decision.trial.freeing) binding_.postFilter(*pod, true);
      reject(group, members, {AttemptResult::kUnschedulable, decision.message, plugins});
      // Room may have come in a domain that was tried before.
      if (stale) context_.queue.requeue(*members.front(), "EventDuringDecision");
      return;
    case GroupOutcome::kOutOfSteps:
    case GroupOutcome::kError:
      return reject(group, members, {AttemptResult::kError, decision.message, plugins});
  }
}

AttemptRecord GroupCycle::recordOf(const QueuedPod& entry) const {
  AttemptRecord record{
      .profile = entry.profile, .attempts = entry.attempts, .started = attempt_started_};
  record.times.queued_at = entry.queued_at;
  return record;
}

void GroupCycle::place(const Group& group, const Members& members, const GroupDecision& decision) {
  attempts_.at(static_cast<std::size_t>(AttemptResult::kScheduled))->increment();
  std::vector<BindingCycle::Placement> placements;
  placements.reserve(decision.trial.placed.size());
  for (const GroupMember& member : decision.trial.placed) {
    QueuedPod& entry = *context_.queue.find(member.pod->meta.uid);
    placements.push_back({entry, member.node, recordOf(entry)});
  }
  State& state = states_[group.key];
  state.missing = missingOf(group);
  state.barrier = binding_.startGroup(placements, decision.needed);
  // Members beyond the minimum that found no node get an attempt of their own, and may preempt.
  const base::SteadyTime later = context_.clock.now() + context_.options.pod_initial_backoff;
  for (QueuedPod* member : members) {
    if (member->place != Place::kInFlight || context_.cache.find(member->pod->meta.uid) != nullptr)
      continue;
    context_.queue.delay(*member, later);
    ++member->attempts;
  }
}

void GroupCycle::preempt(const Group& group, const Members& members,
                         const GroupDecision& decision) {
  const std::string message = kGroupUnschedulable + decision.message;
  const PluginSet plugins = decision.trial.plugins | kGroupRejector;
  const std::string& scheduler = context_.profiles[members.front()->profile]->schedulerName();
  std::unordered_set<Symbol> placed;
  for (const GroupMember& member : decision.trial.placed) placed.insert(member.pod->meta.uid);
  Members others = members;
  std::erase_if(others,
                [&](const QueuedPod* member) { return placed.contains(member->pod->meta.uid); });
  reject(group, others, {AttemptResult::kUnschedulable, decision.message, plugins});
  std::vector<PodStatusPatch> nominations;
  for (const GroupMember& member : decision.trial.placed) {
    QueuedPod& entry = *context_.queue.find(member.pod->meta.uid);
    attemptEnded(context_, refOf(*entry.pod), recordOf(entry), AttemptResult::kUnschedulable,
                 message);
    waitForEvent(context_, entry, plugins);
    nominations.push_back(reporter_.failedWithNomination(*entry.pod, message, scheduler,
                                                         context_.cache.nodeAt(member.node).name));
  }
  states_[group.key].backoff_until = context_.clock.now() + context_.options.pod_initial_backoff;
  context_.metrics.preemptionTried();
  const auto& victims = decision.trial.victims;
  evictions_.startGroup(nominations, victims,
                        [this, key = group.key, domain = decision.domain.value, victims] {
                          return evictionsHelp(key, domain, victims) && spendBudgets(victims);
                        });
}

// The cluster may have changed while the nominations were written.
bool GroupCycle::evictionsHelp(const GroupKey& key, const Symbol& domain,
                               const std::vector<kubeapi::PodPtr>& victims) const {
  const Group* group = context_.cache.groups().find(key);
  if (group == nullptr || isIncomplete(*group)) return false;
  const Members members = waitingMembers(*group);
  if (members.empty() || refusalOf(*group, members)) return false;
  ClusterView view = cluster_;
  view.preemption = nullptr;
  // The rest of minResources may need victims that later pods evict.
  Group members_only = *group;
  members_only.spec.min_resources.clear();
  const auto fits = [&](std::optional<Symbol> only_domain) {
    // In one domain, the members' nominations spare the search.
    const StepBudget::Attempt limit(context_.cache.steps(),
                                    !only_domain && !context_.options.simulated);
    GroupProgress progress{{}, {}, std::move(only_domain)};
    return decideMembers(view, members_only, members, progress).outcome == GroupOutcome::kPlace;
  };
  if (fits(std::nullopt)) return false;
  Trial trial(context_.cache);
  for (const kubeapi::PodPtr& victim : victims) {
    const CachedPod* known = context_.cache.find(victim->meta.uid);
    if (known == nullptr) continue;
    if (group->members.contains(victim->meta.uid)) return false;
    trial.takeOff(*known);
  }
  return fits(domain);
}

// False: these victims and the recent ones of all groups would overdraw a budget.
bool GroupCycle::spendBudgets(const std::vector<kubeapi::PodPtr>& victims) {
  const base::SteadyTime now = context_.clock.now();
  std::erase_if(recent_victims_, [&](const auto& each) { return now - each.second >= kBudgetLag; });
  BudgetLedger budgets = BudgetLedger::strict(cluster_.preemption->budgets());
  for (const auto& [pod, evicted] : recent_victims_) budgets.overdraws(*pod);
  const std::size_t earlier = recent_victims_.size();
  for (const kubeapi::PodPtr& victim : victims) {
    const CachedPod* known = context_.cache.find(victim->meta.uid);
    if (known == nullptr || known->pod->meta.deletion_time) continue;
    if (budgets.overdraws(*known->pod)) {
      recent_victims_.resize(earlier);
      return false;
    }
    recent_victims_.emplace_back(known->pod, now);
  }
  return true;
}

void GroupCycle::reject(const Group& group, const Members& members, const Rejection& rejection) {
  attempts_.at(static_cast<std::size_t>(rejection.result))->increment();
  const bool error = rejection.result == AttemptResult::kError;
  status_.failed(group, error ? "SchedulerError" : "Unschedulable", rejection.message);
  const std::string message = (error ? "" : kGroupUnschedulable) + rejection.message;
  // Before any member waits: the end of a nomination requeues waiting pods.
  for (QueuedPod* member : members) tell(*member, rejection.result, message);
  State& state = states_[group.key];
  state.waits = true;
  // During a backoff, other pods would take the room that a partly bound group needs.
  const bool urgent = !error && group.partial() && members.size() <= kMostWithoutBackoff;
  for (QueuedPod* member : members) {
    attemptEnded(context_, refOf(*member->pod), recordOf(*member), rejection.result, message);
    waitForEvent(context_, *member, rejection.plugins);
    if (urgent) member->backoff_until = {};
    state.backoff_until = member->backoff_until;
  }
}

// Frees what the member holds, and reports why it waits unless its condition says that already.
void GroupCycle::tell(QueuedPod& entry, AttemptResult result, const std::string& message) {
  const kubeapi::PodPtr pod = entry.pod;
  const std::string& scheduler = context_.profiles[entry.profile]->schedulerName();
  binding_.postFilter(*pod, false);
  const char* reason = result == AttemptResult::kError ? "SchedulerError" : "Unschedulable";
  const base::SteadyTime now = context_.clock.now();
  if (!context_.nominator.nodeOf(pod->meta.uid).empty() || !pod->status.nominated_node.empty()) {
    nominate(context_, pod, Symbol());
    reporter_.failedExpected(*pod, reason, message, scheduler);
  } else if (result == AttemptResult::kError) {
    reporter_.failed(*pod, reason, message, scheduler);
  } else if (reporter_.stillUnschedulable(*pod, message, scheduler,
                                          now - entry.event_at >= kRemindAfter)) {
    entry.event_at = now;
  }
}

void GroupCycle::warnIfPartial(const Group& group, const QueuedPod& member) {
  if (!group.partial() || context_.ports.events == nullptr) return;
  const auto placed = static_cast<std::size_t>(std::ranges::count_if(
      group.members, [&](const auto& each) { return context_.cache.find(each.first) != nullptr; }));
  if (placed >= group.spec.min_count) return;
  PodEvent event;
  event.warning = true;
  event.reason = "PodGroupBelowMinimum";
  event.action = "Scheduling";
  event.note = fmt::format("{} of the {} pods that group {} needs have a node; the others go first",
                           placed, group.spec.min_count, group.key.name.view());
  event.pod = refOf(*member.pod);
  event.resource_version = member.pod->meta.resource_version;
  event.reporting_controller = context_.profiles[member.profile]->schedulerName();
  context_.ports.events->record(event);
}

}  // namespace stowage::scheduling
