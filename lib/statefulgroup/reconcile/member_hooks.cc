#include "statefulgroup/reconcile/member_hooks.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/roles.h"
#include "statefulgroup/plan/shard_lifecycle.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

using kubeapi::group::GateMode;
using kubeapi::group::HookFailure;
using kubeapi::group::HookMode;

namespace {

using End = ActionResult::End;

// During the first seconds of a switchover, reconciles skip other checks so that the new leader
// gets its label quickly.
constexpr base::Duration kFastPathDuration = std::chrono::seconds(10);

// An agent reports the result of a slow health gate once, and runs the gate again for the next
// call. So the result must last until the budget is raised and slow sync checks have ended.
constexpr base::Duration kSlowGateHolds = std::chrono::seconds(30);

// No agent runs in the pod yet, or any more, and the member has no role to switch over.
bool hasNoAgent(const Member& member) {
  return member.phase == MemberPhase::kEnded || member.phase == MemberPhase::kPending ||
         member.node.state == ObservedNode::State::kFenced ||
         member.node.state == ObservedNode::State::kGone;
}

// An outdated member that has never joined or caught up may have no working agent.
bool skipsHealthGate(const Member& member, const kubeapi::group::Spec& spec) {
  return member.agent.missing ||
         (isOutdatedAndUnanswered(member, spec) && !hasFallenBehind(*member.pod));
}

enum class HookStep : std::uint8_t { kHealthGate, kSyncCheck, kSwitchover };

// During a switchover the other members reconnect to the new leader, so their sync is checked
// before it begins and again after it. In its first seconds the health gate also comes later,
// because the new leader's label waits for this reconcile.
std::array<HookStep, 3> hookOrder(const Member& member, WallTime now) {
  if (!isSwitchingOver(member))
    return {HookStep::kHealthGate, HookStep::kSyncCheck, HookStep::kSwitchover};
  if (member.agent.switchover->start > now - kFastPathDuration)
    return {HookStep::kSwitchover, HookStep::kHealthGate, HookStep::kSyncCheck};
  return {HookStep::kHealthGate, HookStep::kSwitchover, HookStep::kSyncCheck};
}

// The key under which HookStates times the consecutive failures of the member's own `leave`.
std::string unableKey(const Operation& operation) { return "unable " + operation.id; }

// The key under which HookStates times its refusals, including the retries between them.
std::string refusesKey(const Operation& operation) { return "refuses " + operation.id; }

// The key under which HookStates remembers that the health gate is slow, and when it passed.
std::string slowGateKey(const Operation& operation) { return "slow gate " + operation.id; }

std::string changedKey(const Operation& operation) { return "changed " + operation.id; }

// The operation id of the `join` that confirms that a member stays after all.
std::string stayId(const Operation& operation) { return operation.id + "/stay"; }

}  // namespace

void MemberHooks::forget(const Operation& operation) {
  for (const HookVerb verb : {HookVerb::kPreDisruption, HookVerb::kSwitchover, HookVerb::kLeave})
    context_.ports.hook_states.end(questionKey(verb, operation.id));
  for (const auto key : {unableKey, refusesKey, slowGateKey, changedKey})
    context_.ports.hook_states.end(key(operation));
}

bool MemberHooks::isFirstChange(const Operation& operation) {
  return context_.ports.hook_states.begin(changedKey(operation));
}

ActionResult MemberHooks::askHealthGate(const Disruption& disruption, const Member& member) {
  const auto& gates = context_.group.spec.health_gates;
  if (gates.mode == GateMode::kNone || skipsHealthGate(member, context_.group.spec)) return {};
  HookStates& states = context_.ports.hook_states;
  const std::string slow = slowGateKey(disruption.operation);
  if (!states.lastAnswer(slow).empty()) {
    if (context_.now - states.since(slow, context_.now) < kSlowGateHolds) return {};
    states.end(slow);
  }
  const HookAnswer answer =
      calls_.ask({HookVerb::kPreDisruption, HookMode::kHttp, gates.http, *member.pod, *member.pod,
                  disruption.operation.id, disruption.isPermanent()});
  if (answer.kind == HookAnswer::Kind::kWorking) states.begin(slow);
  if (answer.kind == HookAnswer::Kind::kRefused) states.end(slow);
  if (answer.kind == HookAnswer::Kind::kDone) {
    if (states.end(slow)) {
      states.setLastAnswer(slow, "passed");
      states.since(slow, context_.now);
    }
    return {};
  }
  return calls_.judgeRefusal(HookVerb::kPreDisruption, disruption.pod, disruption.operation.id,
                             answer, {gates.timeout_seconds, gates.failure_policy});
}

// If the agent of an outdated member has never answered, the member is asked only if it leads, and
// only until the timeout.
ActionResult MemberHooks::switchOver(const Disruption& disruption, const Member& member,
                                     const ShardView& shard) {
  const kubeapi::group::Spec& spec = context_.group.spec;
  const auto& hook = spec.switchover.http;
  const bool of_sidecar = hook && hook->of_agent;
  if (of_sidecar && !hasAgentSidecar(*member.pod)) return {};
  // A missing sidecar says nothing about a custom agent that answers the switchover.
  const bool silent = skipsHealthGate(member, spec) &&
                      !(member.agent.missing && spec.agent && spec.agent->hasHooks()) &&
                      !member.agent.role_reported && !hasAnsweredJoin(member, spec);
  if (silent && !claimsToLead(member, spec) && !isSwitchingOver(member)) return {};
  return switchovers_.switchOver(disruption.operation, member, shard,
                                 silent ? HookFailure::kProceed : spec.switchover.failure_policy);
}

// Chooses the peer that is asked to remove the member. It prefers an agent that answered last time
// or failed longest ago, and then an updated one, because the new template may fix the agent.
const kubeapi::MemberPod* MemberHooks::peerOf(const Member& member, const ShardView& shard) const {
  const auto rank = [&](const Member& other) {
    return std::pair(context_.ports.hook_states.troubleOf(other.pod->meta.uid), other.outdated());
  };
  const Member* peer = nullptr;
  for (const Member& other : shard.members) {
    if (other.replica == member.replica || !other.available()) continue;
    if (peer == nullptr || rank(other) < rank(*peer)) peer = &other;
  }
  return peer == nullptr ? nullptr : peer->pod.get();
}

// Takes the latest answer of the member's own agent. A 202 restarts the timeout, because the member
// may be handing over data. But stowage-agent also answers 202 while it retries a slow hook that
// has failed, so its refusals count from the first one.
bool MemberHooks::hasLeaveFailedTooLong(const Operation& operation, const HookAnswer& answer) {
  const auto& membership = context_.group.spec.membership;
  HookStates& states = context_.ports.hook_states;
  if (answer.kind == HookAnswer::Kind::kWorking) states.end(unableKey(operation));
  const bool refuses = answer.kind == HookAnswer::Kind::kRefused;
  if (membership.mode != HookMode::kHttp || (!refuses && answer.kind != HookAnswer::Kind::kFailed))
    return false;
  WallTime since = states.since(unableKey(operation), context_.now);
  if (refuses && membership.http && membership.http->of_agent)
    since = std::min(since, states.since(refusesKey(operation), context_.now));
  return context_.now - since >= std::chrono::seconds(membership.timeout_seconds);
}

// Never skipped: a deleted member that still counts brings the shard closer to the loss of its
// quorum. A peer is asked if the member does not serve, or if its own agent has refused or failed
// until the timeout. While its own agent is working on it, no peer is: the member may still hand
// over data.
ActionResult MemberHooks::leave(const Disruption& disruption, const Member& member,
                                const ShardView& shard) {
  const auto& membership = context_.group.spec.membership;
  if (membership.mode == HookMode::kNone || !disruption.isPermanent() || !shard.wanted) return {};
  const kubeapi::MemberPod* peer = peerOf(member, shard);
  const bool available = member.available();
  if (!available && peer == nullptr) return {End::kDenied, "no available member can be asked"};
  if (membership.mode == HookMode::kPodAnnotation && disruption.pod.meta.uid.empty())
    return {End::kDenied, "the member has no pod that could be asked by annotation"};
  // An annotation holds one question at a time: this is the last one that was asked.
  const Symbol* asked = disruption.pod.meta.annotations.find(kRequestAnnotation);
  if (member.wanted && available && asked != nullptr &&
      asked->view() == fmt::format("{} {}", text(HookVerb::kJoin), stayId(disruption.operation)))
    return stay(disruption, member);
  const auto askOf = [&](const kubeapi::MemberPod& agent) {
    return order_.ask({HookVerb::kLeave, membership.mode, membership.http, agent, disruption.pod,
                       disruption.operation.id});
  };
  const bool by_peer = peer != nullptr && (!available || member.agent.missing);
  HookAnswer answer = askOf(by_peer ? *peer : *member.pod);
  if (!by_peer && peer != nullptr && hasLeaveFailedTooLong(disruption.operation, answer))
    answer = askOf(*peer);
  if (answer.kind == HookAnswer::Kind::kDone) {
    context_.normalEvent("MemberLeft", "Leaving", disruption.pod.meta.name.str(),
                         disruption.pod.meta.name.str() + " has left its shard");
    return {};
  }
  if (answer.kind == HookAnswer::Kind::kRefused && member.wanted && available)
    return stay(disruption, member);
  return calls_.judgeRefusal(HookVerb::kLeave, disruption.pod, disruption.operation.id, answer,
                             {membership.timeout_seconds, HookFailure::kBlock});
}

// The member was to leave, its agent refused, and the spec wants it again. Once the agent confirms
// that it is a member, the operation ends.
ActionResult MemberHooks::stay(const Disruption& disruption, const Member& member) {
  const auto& membership = context_.group.spec.membership;
  const std::string id = stayId(disruption.operation);
  const HookAnswer answer =
      order_.ask({HookVerb::kJoin, membership.mode, membership.http, *member.pod, *member.pod, id});
  if (answer.kind != HookAnswer::Kind::kDone)
    return calls_.judgeRefusal(HookVerb::kJoin, *member.pod, id, answer,
                               {membership.timeout_seconds, HookFailure::kBlock});
  forget(disruption.operation);
  const Answer written = context_.writes.patch(Resource::kPods, member.pod->meta.name.str(),
                                               {member.pod->meta.uid, {}},
                                               annotationPatch(kOperationAnnotation, nullptr));
  return written.ok() ? ActionResult{End::kStale, "the member stays"} : resultOf(written);
}

ActionResult MemberHooks::awaitSuccessor(const Disruption& disruption) {
  const auto [shard, member] = calls_.find(disruption.replica);
  if (member == nullptr || !shard->wanted || !member->operation ||
      member->operation->id != disruption.operation.id || !isSwitchingOver(*member) ||
      member->agent.switchover->start <= context_.now - kFastPathDuration ||
      successorOf(*shard, *member, context_.group.spec) != nullptr)
    return {};
  const auto timeout = std::chrono::seconds(context_.group.spec.switchover.timeout_seconds);
  if (timeout <= kFastPathDuration || !member->agent.role_reported) return {};
  calls_.beginMember();
  return switchovers_.switchOver(disruption.operation, *member, *shard,
                                 context_.group.spec.switchover.failure_policy);
}

ActionResult MemberHooks::beforeDisruption(const Disruption& disruption) {
  calls_.beginMember();
  const auto [shard, member] = calls_.find(disruption.replica);
  if (member == nullptr || !member->hasPod()) return {End::kStale, "the member is not there"};
  // The whole shard is deleted: no member is left to take over.
  if (!shard->wanted) return {};
  if (hasNoAgent(*member)) return leave(disruption, *member, *shard);
  for (const HookStep step : hookOrder(*member, context_.now)) {
    ActionResult result = step == HookStep::kHealthGate ? askHealthGate(disruption, *member)
                          : step == HookStep::kSyncCheck
                              ? sync_check_.confirmOthers(*member, *shard)
                              : switchOver(disruption, *member, *shard);
    if (!result.done()) return result;
  }
  return leave(disruption, *member, *shard);
}

ActionResult MemberHooks::leaveInAbsence(const Disruption& disruption) {
  calls_.beginMember();
  const auto [shard, member] = calls_.find(disruption.replica);
  if (member == nullptr) return {End::kStale, "the member is not wanted any more"};
  return leave(disruption, *member, *shard);
}

ActionResult MemberHooks::afterStart(Replica replica, const kubeapi::MemberPod& pod,
                                     HookVerb verb) {
  calls_.beginMember();
  const bool join = verb == HookVerb::kJoin;
  // After a restart of its containers a pod has to catch up again, and a learner to join again.
  std::string id = fmt::format("{}/{}", pod.meta.uid.view(), text(verb));
  if (!join || pod.meta.annotations.find(kJoinedAnnotation) != nullptr)
    id += "/" + (hasFallenBehind(pod) ? pod.meta.annotations.find(kCaughtUpRunAnnotation)->str()
                                      : runOf(pod));
  if (const Symbol* removal = pod.meta.annotations.find(kShardRemovalAnnotation);
      join && removal != nullptr)
    id += "/" + removal->str();
  // The hook may do nothing in a shard that is being removed, so that success must not count later.
  if (join && replica.shard >= context_.observed.desiredShards())
    id += fmt::format("/{}", kJoinedDuringRemoval);
  if (join && isNewShard(context_.observed, replica.shard)) id += kNewShardSuffix;
  const auto& membership = context_.group.spec.membership;
  const Member* member = calls_.find(replica).member;
  HookAnswer answer;
  if (join) {
    answer = order_.ask({verb, membership.mode, membership.http, pod, pod, id});
  } else if (member != nullptr && member->agent.deposed && member->agent.role_reported &&
             hasSyncCheck(context_.group.spec)) {
    // Its agent would confirm that it is in sync with itself.
    answer = SyncCheck::deposedAnswer();
  } else {
    answer =
        calls_.ask({verb, HookMode::kHttp, context_.group.spec.health_gates.http, pod, pod, id});
  }
  if (answer.kind == HookAnswer::Kind::kDone) return {};
  const auto& gates = context_.group.spec.health_gates;
  return calls_.judgeRefusal(
      verb, pod, id, answer,
      join
          ? AgentCalls::Timeout{context_.group.spec.membership.timeout_seconds, HookFailure::kBlock}
          : AgentCalls::Timeout{gates.timeout_seconds, gates.failure_policy});
}

}  // namespace stowage::statefulgroup
