#include "statefulgroup/reconcile/sync_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/roles.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

namespace {

constexpr base::Duration kSyncPeriod = std::chrono::seconds(20);
// An eviction relies on the last check, so a shard that is being drained is checked more often.
constexpr base::Duration kDrainPeriod = std::chrono::seconds(3);
// A problem is shown once it has lasted this long, and is checked this often.
constexpr base::Duration kProblemPeriod = std::chrono::seconds(10);
// A 202 means that the check runs, or that the member catches up. No check takes this long.
constexpr base::Duration kMaxSyncCheckDuration = std::chrono::seconds(30);
constexpr base::Duration kSyncRetry = std::chrono::seconds(1);
// Slow agents do not all answer in one reconcile, so their answers must hold for a while.
constexpr base::Duration kSlowAnswerLifetime = std::chrono::seconds(10);
// Limits the checks in one reconcile, because a new leader gets its label only in the next one.
constexpr base::Duration kSyncChecksAtOnce = std::chrono::milliseconds(200);

std::int64_t inMillis(WallTime time) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(time.time_since_epoch()).count();
}

bool wasConfirmed(const Member& member, const kubeapi::group::Spec& spec) {
  return hasSyncCheck(spec) && member.wanted && member.inSync() && member.settled() &&
         member.agent.caught_up &&
         member.pod->meta.annotations.find(kCaughtUpAnnotation)->view() != kCaughtUpUnconfirmed;
}

// After its demotion, such a member must catch up like any other.
bool isNewlyDeposed(const Member& member, const kubeapi::group::Spec& spec) {
  return hasSyncCheck(spec) && member.wanted && member.available() && member.agent.deposed &&
         member.agent.behind && member.agent.caught_up &&
         member.pod->meta.annotations.find(kCaughtUpAnnotation)->view() != kCaughtUpUnconfirmed;
}

base::Duration periodOf(const SyncRecord& record) {
  if (record.during_drain) return kDrainPeriod;
  return record.problem_since ? kProblemPeriod : kSyncPeriod;
}

bool isBeingDrained(const ShardView& shard) {
  return std::ranges::any_of(shard.members, [](const Member& member) {
    return hasUndeletedPod(member) && member.node.isDraining();
  });
}

}  // namespace

SyncRecord& SyncCheck::syncRecordOf(const Member& member) {
  const SyncRecord first{context_.now, member.agent.role.role, member.agent.role.term};
  return records_.try_emplace(member.pod->meta.uid, first).first->second;
}

HookAnswer SyncCheck::askWhetherInSync(const Member& member) {
  SyncRecord& record = syncRecordOf(member);
  const WallTime since = record.asked_since.value_or(context_.now);
  const kubeapi::MemberPod& pod = *member.pod;
  const std::string id =
      fmt::format("{}/post-restart/{}/{}", pod.meta.uid.view(), runOf(pod), inMillis(since));
  HookAnswer answer = calls_.ask({{HookVerb::kPostRestart, pod.meta.name.str(), id}, member, pod});
  if (answer.kind == HookAnswer::Kind::kNotAsked) return answer;
  if (answer.kind == HookAnswer::Kind::kWorking) {
    const auto timeout = std::chrono::seconds(context_.group.spec.health_gates.timeout_seconds);
    if (context_.now - since < std::min<base::Duration>(kMaxSyncCheckDuration, timeout)) {
      record.asked_since = since;
      return answer;
    }
    answer.kind = HookAnswer::Kind::kRefused;
  }
  const bool slowly = record.asked_since && answer.kind == HookAnswer::Kind::kDone;
  const bool during_drain = isBeingDrained(*calls_.find(member.replica).shard);
  record = {context_.now,
            member.agent.role.role,
            member.agent.role.term,
            {},
            slowly,
            record.problem_since,
            during_drain};
  if (answer.kind == HookAnswer::Kind::kDone) recordProblem(member, answer.message);
  return answer;
}

// The pod keeps the problem, so that the conditions survive a restart of the operator. The next
// check repeats a write that fails.
void SyncCheck::recordProblem(const Member& member, const std::string& message) {
  std::optional<WallTime>& since = syncRecordOf(member).problem_since;
  const Symbol* shown = member.pod->meta.annotations.find(kProblemAnnotation);
  nlohmann::json value;
  if (kubeapi::hooks::problemIn(message)) {
    since = since.value_or(context_.now);
    if (context_.now - *since < kProblemPeriod || (shown != nullptr && shown->view() == message))
      return;
    // This also limits the writes for a message that changes with every call.
    since = context_.now;
    value = message;
  } else {
    since.reset();
    if (shown == nullptr) return;
  }
  context_.writes.patch(Resource::kPods, member.pod->meta.name.str(), {member.pod->meta.uid, {}},
                        annotationPatch(kProblemAnnotation, value));
}

ActionResult SyncCheck::markAsBehind(const Member& member, const HookAnswer& answer) {
  const std::string name = member.pod->meta.name.str();
  const std::string mark =
      fmt::format("{}{}{}", runOf(*member.pod), kFellBehindMark, inMillis(context_.now));
  const Answer written = context_.writes.patch(Resource::kPods, name, {member.pod->meta.uid, {}},
                                               annotationPatch(kCaughtUpRunAnnotation, mark));
  const std::string words = fmt::format("{} is not in sync: {}", name, answer.message);
  if (written.ok()) context_.warningEvent("MemberFellBehind", "AskingHealthGate", name, words);
  return {ActionResult::End::kDenied, words};
}

// An agent that does not answer confirms nothing: its node may be frozen.
ActionResult SyncCheck::confirmOthers(const Member& member, const ShardView& shard) {
  ActionResult result;
  // A member that is behind itself holds no copy that the shard relies on.
  if (!member.inSync()) return result;
  for (const Member& other : shard.members) {
    if (other.replica == member.replica || !other.voter ||
        !wasConfirmed(other, context_.group.spec))
      continue;
    const SyncRecord& record = syncRecordOf(other);
    if (record.slowly_confirmed && context_.now - record.checked < kSlowAnswerLifetime) continue;
    const HookAnswer answer = askWhetherInSync(other);
    if (answer.kind == HookAnswer::Kind::kRefused || answer.kind == HookAnswer::Kind::kFailed)
      return markAsBehind(other, answer);
    if (answer.kind != HookAnswer::Kind::kDone)
      result = {ActionResult::End::kDenied,
                fmt::format("post-restart of {}: {}", other.pod->meta.name.view(), answer.message),
                {},
                kSyncRetry};
  }
  return result;
}

// Only a refusal counts: an operator that cannot reach the agents must not block all drains.
std::optional<base::Duration> SyncCheck::checkSync() {
  const kubeapi::group::Spec& spec = context_.group.spec;
  // A switchover that has timed out may never end, and must not suspend the checks forever.
  const auto switches = [&](const Member& member) {
    return isSwitchingOver(member) &&
           member.agent.switchover->start >
               context_.now - std::chrono::seconds(spec.switchover.timeout_seconds);
  };
  std::map<Symbol, SyncRecord> present;
  std::vector<std::pair<WallTime, const Member*>> due;
  for (const ShardView& shard : calls_.shards()) {
    // Between two leaders no member is in sync.
    const bool elects = lacksLeader(shard, spec) ||
                        std::any_of(shard.members.begin(), shard.members.end(), switches);
    const bool drained = isBeingDrained(shard);
    for (const Member& member : shard.members) {
      if (!elects && isNewlyDeposed(member, spec)) markAsBehind(member, deposedAnswer());
      if (!wasConfirmed(member, spec)) continue;
      const SyncRecord& record = present[member.pod->meta.uid] = syncRecordOf(member);
      const ObservedRole& role = member.agent.role;
      if (elects || member.agent.deposed || role.unreachable) continue;
      const bool at_once = record.asked_since || record.role != role.role ||
                           record.term != role.term || (drained && !record.during_drain);
      due.emplace_back(
          at_once ? context_.now : std::min(record.checked, context_.now) + periodOf(record),
          &member);
    }
  }
  records_ = std::move(present);
  std::stable_sort(due.begin(), due.end(),
                   [](const auto& a, const auto& b) { return a.first < b.first; });
  std::optional<base::Duration> next;
  calls_.beginMember();
  const base::Duration limit = calls_.waited() + kSyncChecksAtOnce;
  for (const auto& [time, member] : due) {
    base::Duration wait = std::max<base::Duration>(time - context_.now, kSyncRetry);
    if (time <= context_.now && calls_.waited() < limit) {
      const HookAnswer answer = askWhetherInSync(*member);
      if (answer.kind == HookAnswer::Kind::kRefused) markAsBehind(*member, answer);
      if (answer.kind != HookAnswer::Kind::kWorking && answer.kind != HookAnswer::Kind::kNotAsked)
        wait = periodOf(syncRecordOf(*member));
    }
    next = std::min(next.value_or(wait), wait);
  }
  return next;
}

}  // namespace stowage::statefulgroup
