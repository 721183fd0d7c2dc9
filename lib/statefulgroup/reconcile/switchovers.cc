#include "statefulgroup/reconcile/switchovers.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/roles.h"
#include "statefulgroup/plan/switchover_request.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

using kubeapi::group::HookFailure;
using kubeapi::group::HookMode;

namespace {

// Retries are quick, because the leader's pod may already be in its grace period.
constexpr base::Duration kHandOverRetry = std::chrono::milliseconds(500);

bool isOnlyMember(const Member& member, const ShardView& shard) {
  return std::none_of(shard.members.begin(), shard.members.end(), [&](const Member& other) {
    return !(other.replica == member.replica) && (other.wanted || other.hasPod());
  });
}

std::string withTime(const std::string& id, WallTime now) {
  const auto since = std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch());
  return fmt::format("{}/{}", id, since.count());
}

std::string handOverId(const Member& member, WallTime now) {
  return withTime(
      fmt::format("{}/Handover/{}", member.pod->meta.uid.view(), member.agent.role.term), now);
}

bool isWithinTimeout(const SwitchoverRecord& record, const GroupContext& context) {
  return record.start >
         context.now - std::chrono::seconds(context.group.spec.switchover.timeout_seconds);
}

}  // namespace

const SwitchoverRecord* Switchovers::recordOf(const Member& member) const {
  if (const auto found = recorded_.find(member.replica); found != recorded_.end())
    return &found->second;
  return member.agent.switchover ? &*member.agent.switchover : nullptr;
}

HookCall& Switchovers::callOf(const Member& member, const std::string& id) {
  return calls_.of(member).track({HookVerb::kSwitchover, member.pod->meta.name.str(), id});
}

ActionResult Switchovers::recordSwitchover(const Member& member, const std::string& id,
                                           std::optional<std::string> requested) {
  // Hooks that normally let the database choose can tell from the id that the candidate matters.
  const bool names_candidate = (requested && !requested->empty()) ||
                               needsCandidate(*calls_.find(member.replica).shard, member);
  const char* mark = names_candidate ? "/SwitchoverTo/" : "";
  SwitchoverRecord record{id + mark, member.agent.role.role, member.agent.role.term, context_.now,
                          false,     std::move(requested)};
  nlohmann::json patch;
  nlohmann::json& annotations = patch["metadata"]["annotations"];
  annotations[std::string(kSwitchoverAnnotation)] = encodeSwitchover(record);
  // The same write removes the request, so that it is carried out only once.
  if (record.requested) annotations[std::string(kSwitchoverToAnnotation)] = nullptr;
  // By annotation, one write both records and asks.
  if (context_.group.spec.switchover.mode == HookMode::kPodAnnotation)
    annotations[std::string(kRequestAnnotation)] =
        requestAnnotationOf({HookVerb::kSwitchover, {}, record.id});
  // Without the resourceVersion: the operation may just have been recorded on the pod.
  const Answer written = context_.writes.patch(Resource::kPods, member.pod->meta.name.str(),
                                               {member.pod->meta.uid, {}}, patch.dump());
  if (!written.ok() && (record.requested || !isRefused(written))) return resultOf(written);
  if (!written.ok()) {
    // The next reconcile has to come to the same request without the record.
    record.id = fmt::format("{}/Switchover/{}{}", member.pod->meta.uid.view(), record.term, mark);
    HookCall& call = callOf(member, record.id);
    record.start = call.since.emplace(call.since.value_or(context_.now));
  }
  recorded_[member.replica] = std::move(record);
  return {};
}

HookAnswer Switchovers::askToSwitchOver(const Member& member, HookCall& call,
                                        const std::string& reason) {
  if (calls_.mayAsk() && !std::exchange(call.is_start_reported, true))
    context_.normalEvent(
        "SwitchoverStarted", "SwitchingOver", member.pod->meta.name.str(),
        fmt::format("asked {} to switch over role {} {}", member.pod->meta.name.view(),
                    member.agent.role.role.view(), reason));
  const SwitchoverRecord& record = *recordOf(member);
  const Member* chosen = record.requested ? requestedCandidate(*calls_.find(member.replica).shard,
                                                               member, *record.requested)
                                          : nullptr;
  HookAnswer answer = calls_.ask(
      {{HookVerb::kSwitchover, call.subject, record.id}, member, *member.pod, false, chosen});
  call.advance(answer.kind, context_.now);
  if (answer.kind == HookAnswer::Kind::kDone)
    answer.message = "no other member has reported the role in a later term yet";
  return answer;
}

void Switchovers::reportSuccessor(const std::string& id, const Member& member,
                                  const Member* successor) {
  const HookCall call = callOf(member, id);
  std::erase_if(calls_.of(member).calls, [&](const HookCall& any) { return any.isSameCall(call); });
  const bool was_reported =
      call.is_start_reported || call.timeout != HookCall::Timeout::kNotReported;
  if (!was_reported || successor == nullptr) return;
  context_.normalEvent("SwitchoverSucceeded", "SwitchingOver", member.pod->meta.name.str(),
                       fmt::format("{} has switched over role {} to {}, term {}",
                                   member.pod->meta.name.view(), successor->agent.role.role.view(),
                                   successor->pod->meta.name.view(), successor->agent.role.term));
}

ActionResult Switchovers::switchOver(const std::string& id, const Member& member,
                                     const ShardView& shard, HookFailure policy) {
  const kubeapi::group::Spec& spec = context_.group.spec;
  if (spec.switchover.mode == HookMode::kNone || isOnlyMember(member, shard)) return {};
  const bool leads = claimsToLead(member, spec);
  // A role name that is not in the spec may be the database's name for its leader.
  const Symbol& role = member.agent.role.role;
  const bool known = !role.empty() && (spec.roles.empty() || isKnownRole(spec, role));
  const bool follows = !leads && !isSwitchingOver(member) && known;
  const Member* successor = successorOf(shard, member, spec);
  if (follows || successor != nullptr) {
    reportSuccessor(id, member, successor);
    return {};
  }
  HookAnswer answer{HookAnswer::Kind::kFailed,
                    !known ? "its role is unknown, and no other member leads"
                           : "it has stepped down, and no other member leads in a later term yet"};
  if (leads) {
    // An agent acts once on each id. A member that was elected again needs another one.
    const SwitchoverRecord* record = recordOf(member);
    const bool ours = record != nullptr && record->id.starts_with(id);
    const bool repeats =
        record != nullptr && !record->done &&
        (isWithinTimeout(*record, context_) || (ours && record->term >= member.agent.role.term));
    if (!repeats) {
      ActionResult recorded =
          recordSwitchover(member, record == nullptr ? id : withTime(id, context_.now));
      if (!recorded.done()) return recorded;
    }
    answer = askToSwitchOver(member, callOf(member, id), "before it stops");
  }
  return calls_.applyTimeout(callOf(member, id), answer, spec.switchover.timeout_seconds, policy);
}

ActionResult Switchovers::handOver(Replica replica, const std::string& reason) {
  calls_.beginMember();
  const Member& member = *calls_.find(replica).member;
  if (const SwitchoverRecord* record = recordOf(member); record == nullptr || record->done) {
    ActionResult recorded = recordSwitchover(member, handOverId(member, context_.now));
    if (!recorded.done()) return recorded;
  }
  const SwitchoverRecord& record = *recordOf(member);
  HookCall& call = callOf(member, record.id);
  const HookAnswer answer = askToSwitchOver(member, call, reason);
  const std::string name = member.pod->meta.name.str();
  const std::string words = answer.message.empty() ? "no answer yet" : answer.message;
  call.last_answer = words;
  const std::string error = fmt::format("switchover of {}: {}", name, words);
  if (isWithinTimeout(record, context_))
    return {ActionResult::End::kDenied, error, {}, kHandOverRetry};
  if (std::exchange(call.timeout, HookCall::Timeout::kBlocks) != HookCall::Timeout::kBlocks)
    context_.warningEvent(
        "SwitchoverFailed", "SwitchingOver", name,
        fmt::format("{} has not switched over within {} s ({}), and may be evicted as the leader",
                    name, context_.group.spec.switchover.timeout_seconds, words));
  return {ActionResult::End::kRejected, error + " (timed out)"};
}

ActionResult Switchovers::beginRequestedSwitchover(Replica replica, const std::string& reason) {
  calls_.beginMember();
  const auto [shard, member] = calls_.find(replica);
  if (ActionResult others = sync_check_.confirmOthers(*member, *shard); !others.done())
    return others;
  const std::string successor = member->pod->meta.annotations.find(kSwitchoverToAnnotation)->str();
  ActionResult recorded = recordSwitchover(*member, handOverId(*member, context_.now), successor);
  return recorded.done() ? handOver(replica, reason) : recorded;
}

ActionResult Switchovers::endSwitchover(Replica replica, bool keep) {
  const auto [shard, member] = calls_.find(replica);
  // This reconcile has already begun a new switchover.
  if (recorded_.contains(replica)) return {};
  SwitchoverRecord record = *member->agent.switchover;
  const Member* successor = successorOf(*shard, *member, context_.group.spec);
  if (record.requested && !record.done && successor == nullptr) {
    const std::string answer = callOf(*member, record.id).last_answer;
    context_.warningEvent(
        "SwitchoverFailed", "SwitchingOver", member->pod->meta.name.str(),
        fmt::format("{} has not switched over within {} s ({}), and remains the leader",
                    member->pod->meta.name.view(), context_.group.spec.switchover.timeout_seconds,
                    answer.empty() ? "no answer yet" : answer));
  }
  reportSuccessor(record.id, *member, successor);
  record.done = true;
  nlohmann::json patch;
  nlohmann::json& annotations = patch["metadata"]["annotations"];
  annotations[std::string(kSwitchoverAnnotation)] =
      keep ? nlohmann::json(encodeSwitchover(record)) : nlohmann::json();
  // A pod that stays must not go on asking for a switchover that nobody waits for.
  const Symbol* asked = member->pod->meta.annotations.find(kRequestAnnotation);
  if (!keep && asked != nullptr && asked->view().starts_with(text(HookVerb::kSwitchover)))
    annotations[std::string(kRequestAnnotation)] = nullptr;
  return resultOf(context_.writes.patch(Resource::kPods, member->pod->meta.name.str(),
                                        preconditionsOf(member->pod->meta), patch.dump()));
}

}  // namespace stowage::statefulgroup
