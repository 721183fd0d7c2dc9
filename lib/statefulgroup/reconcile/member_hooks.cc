#include "statefulgroup/reconcile/member_hooks.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/roles.h"
#include "statefulgroup/plan/switchover_request.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/reconcile/shard_facts.h"

namespace stowage::statefulgroup {

using kubeapi::group::GateMode;
using kubeapi::group::HookFailure;

namespace {

using End = ActionResult::End;
using Json = nlohmann::json;

// An agent that takes longer is asked after the others the next time.
constexpr base::Duration kSlow = std::chrono::seconds(1);

// During the first seconds of a switchover, reconciles skip other checks so that the new leader
// gets its label quickly.
constexpr base::Duration kFastPathDuration = std::chrono::seconds(10);

// By then the agents that are asked first have answered or reached their timeout.
constexpr base::Duration kUntilOthersAnswered = std::chrono::seconds(2);

const Symbol* annotation(const kubeapi::MemberPod& pod, std::string_view key) {
  return pod.meta.annotations.find(key);
}

// No agent runs in the pod yet, or any more, and the member has no role to switch over.
bool hasNoAgent(const Member& member) {
  return member.phase == MemberPhase::kEnded || member.phase == MemberPhase::kPending ||
         member.node.state == ObservedNode::State::kFenced ||
         member.node.state == ObservedNode::State::kGone;
}

// spec.agent may have only one hook of a pair, such as leave without join.
bool isHookOmitted(HookVerb verb, const kubeapi::group::Agent& agent) {
  switch (verb) {
    case HookVerb::kSwitchover:
      return agent.switchover.empty();
    case HookVerb::kPreDisruption:
      return agent.pre_disruption.empty();
    case HookVerb::kPostRestart:
      return agent.post_restart.empty();
    case HookVerb::kLeave:
      return agent.leave.empty();
    case HookVerb::kJoin:
      break;
  }
  return agent.join.empty();
}

// The key under which HookStates times the consecutive failures of the member's own `leave`.
std::string unableKey(const Operation& operation) { return "unable " + operation.id; }

std::string changedKey(const Operation& operation) { return "changed " + operation.id; }

// The operation id of the `join` that confirms that a member stays after all.
std::string stayId(const Operation& operation) { return operation.id + "/stay"; }

// The parts of the event that reports a hook's timeout.
struct TimeoutEvent {
  const char* reason;
  const char* action;
  const char* what;   // "db-0-1 <what> within 60 s"
  const char* waits;  // "and <waits>"
  const char* goes_on;
};
TimeoutEvent timeoutEventOf(HookVerb verb) {
  switch (verb) {
    case HookVerb::kSwitchover:
      return {"SwitchoverFailed", "SwitchingOver", "has not switched over", "keeps running",
              "is stopped anyway"};
    case HookVerb::kPreDisruption:
      return {"HealthGateFailed", "AskingHealthGate", "has not passed its health gate",
              "keeps running", "is stopped anyway"};
    case HookVerb::kPostRestart:
      return {"HealthGateFailed", "AskingHealthGate", "has not caught up",
              "the operator waits before it stops another member", "the operator waits no longer"};
    case HookVerb::kLeave:
      return {"MembershipFailed", "Leaving", "has not left its shard's membership", "keeps running",
              ""};
    case HookVerb::kJoin:
      break;
  }
  return {"MembershipFailed", "Joining", "has not joined its shard's membership",
          "the operator waits before it stops another member", ""};
}

}  // namespace

std::string MemberHooks::keyOf(HookVerb verb, const std::string& id) {
  return fmt::format("{} {}", text(verb), id);
}

void MemberHooks::forget(const Operation& operation) {
  for (const HookVerb verb : {HookVerb::kPreDisruption, HookVerb::kSwitchover, HookVerb::kLeave})
    context_.ports.hook_states.end(keyOf(verb, operation.id));
  context_.ports.hook_states.end(unableKey(operation));
  context_.ports.hook_states.end(changedKey(operation));
}

bool MemberHooks::isFirstChange(const Operation& operation) {
  return context_.ports.hook_states.begin(changedKey(operation));
}

MemberHooks::Found MemberHooks::find(Replica replica) const {
  for (const ShardView& shard : shards_) {
    if (shard.index != replica.shard) continue;
    for (const Member& member : shard.members) {
      if (member.replica == replica) return {&shard, &member};
    }
  }
  return {};
}

kubeapi::hooks::Request MemberHooks::factsFor(HookVerb verb,
                                              const kubeapi::MemberPod& subject) const {
  const auto replica = context_.names.replicaOf(subject.meta.name.view());
  const auto [shard, member] = replica ? find(*replica) : Found();
  if (shard == nullptr) return {};
  kubeapi::hooks::Request facts = shardFacts(context_.group, *shard, *replica, verb);
  const SwitchoverRecord* record = verb == HookVerb::kSwitchover ? recordOf(*member) : nullptr;
  if (record != nullptr && record->requested) {
    if (const Member* chosen = requestedCandidate(*shard, *member, *record->requested))
      facts.candidate = chosen->pod->meta.name.str();
  }
  return facts;
}

HookAnswer MemberHooks::ask(const Question& question) {
  if (question.mode == Mode::kNone) return {};
  if (question.http && question.http->of_agent &&
      isHookOmitted(question.verb, *context_.group.spec.agent))
    return {};
  if (question.mode == Mode::kHttp && !may_ask_)
    return {HookAnswer::Kind::kNotAsked, "the operator waits for other agents of the group first"};
  HookAnswer answer;
  if (question.mode == Mode::kPodAnnotation) {
    answer = askByAnnotation(question);
  } else if (!question.http) {
    answer = {HookAnswer::Kind::kFailed, "the hook has no http"};
  } else {
    answer = context_.ports.hooks.ask({question.agent, question.subject, *question.http,
                                       question.verb, question.id, question.leaving,
                                       factsFor(question.verb, question.subject)});
    waited_ += answer.took;
    context_.ports.hook_states.hadTrouble(
        question.agent.meta.uid, answer.took >= kSlow || answer.kind == HookAnswer::Kind::kFailed);
  }
  // A switchover is done only once another member reports the role.
  if (answer.kind == HookAnswer::Kind::kDone && question.verb != HookVerb::kSwitchover)
    context_.ports.hook_states.end(keyOf(question.verb, question.id));
  return answer;
}

// The operator writes the question on the pod, and a user or another controller the answer.
HookAnswer MemberHooks::askByAnnotation(const Question& question) {
  const Symbol* answer = annotation(question.subject, kAnswerAnnotation);
  if (answer != nullptr && answer->view() == "done " + question.id) return {};
  if (answer != nullptr && answer->view() == "refused " + question.id)
    return {HookAnswer::Kind::kRefused, "refused by annotation"};
  const std::string request = fmt::format("{} {}", text(question.verb), question.id);
  const Symbol* asked = annotation(question.subject, kRequestAnnotation);
  if (asked == nullptr || asked->view() != request) {
    const Json patch = {
        {"metadata", {{"annotations", {{std::string(kRequestAnnotation), request}}}}}};
    // Without the resourceVersion: the operation may just have been recorded on the pod.
    const Answer written = context_.writes.patch(Resource::kPods, question.subject.meta.name.str(),
                                                 {question.subject.meta.uid, {}}, patch.dump());
    if (!written.ok()) return {HookAnswer::Kind::kFailed, written.message};
  }
  return {HookAnswer::Kind::kWorking, "asked by annotation"};
}

// Each question has a timeout of its own: earlier ones do not count.
ActionResult MemberHooks::judgeRefusal(HookVerb verb, const kubeapi::MemberPod& pod,
                                       const std::string& id, const HookAnswer& answer,
                                       Timeout timeout) {
  const std::string_view name = pod.meta.name.view();
  const std::string key = keyOf(verb, id);
  std::string words = answer.message.empty() ? "no answer yet" : answer.message;
  if (answer.kind != HookAnswer::Kind::kNotAsked) {
    context_.ports.hook_states.setLastAnswer(key, words);
  } else if (std::string last = context_.ports.hook_states.lastAnswer(key); !last.empty()) {
    words = std::move(last);
  }
  const std::string reason = fmt::format("{} of {}: {}", text(verb), name, words);
  if (answer.kind == HookAnswer::Kind::kNotAsked)
    return {End::kDenied, reason, {}, kUntilOthersAnswered};
  const bool late = context_.now - context_.ports.hook_states.since(key, context_.now) >=
                    std::chrono::seconds(timeout.seconds);
  const bool goes_on = late && timeout.policy == HookFailure::kProceed;
  if (late && context_.ports.hook_states.late(key, goes_on)) {
    const TimeoutEvent event = timeoutEventOf(verb);
    context_.warningEvent(
        event.reason, event.action, pod.meta.name.str(),
        fmt::format("{} {} within {} s ({}), and {}", name, event.what, timeout.seconds, words,
                    goes_on ? event.goes_on : event.waits));
  }
  if (goes_on) return {End::kDone, reason};
  return {End::kDenied, reason + (late ? " (timed out)" : "")};
}

ActionResult MemberHooks::askHealthGate(const Disruption& disruption, const Member& member) {
  const auto& gates = context_.group.spec.health_gates;
  if (gates.mode == GateMode::kNone) return {};
  const HookAnswer answer = ask({HookVerb::kPreDisruption, Mode::kHttp, gates.http, *member.pod,
                                 *member.pod, disruption.operation.id, disruption.isPermanent()});
  if (answer.kind == HookAnswer::Kind::kDone) return {};
  return judgeRefusal(HookVerb::kPreDisruption, disruption.pod, disruption.operation.id, answer,
                      {gates.timeout_seconds, gates.failure_policy});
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

// Never skipped: a deleted member that still counts brings the shard closer to the loss of its
// quorum. A peer is asked if the member does not serve, or if its own agent has refused or failed
// until the timeout. While its own agent is working on it, no peer is: the member may still hand
// over data.
ActionResult MemberHooks::leave(const Disruption& disruption, const Member& member,
                                const ShardView& shard) {
  const auto& membership = context_.group.spec.membership;
  if (membership.mode == Mode::kNone || !disruption.isPermanent() || !shard.wanted) return {};
  const kubeapi::MemberPod* peer = peerOf(member, shard);
  const bool available = member.available();
  if (!available && peer == nullptr) return {End::kDenied, "no available member can be asked"};
  if (membership.mode == Mode::kPodAnnotation && disruption.pod.meta.uid.empty())
    return {End::kDenied, "the member has no pod that could be asked by annotation"};
  // An annotation holds one question at a time: this is the last one that was asked.
  const Symbol* asked = annotation(disruption.pod, kRequestAnnotation);
  if (member.wanted && available && asked != nullptr &&
      asked->view() == fmt::format("{} {}", text(HookVerb::kJoin), stayId(disruption.operation)))
    return stay(disruption, member);
  const auto askOf = [&](const kubeapi::MemberPod& agent) {
    return ask({HookVerb::kLeave, membership.mode, membership.http, agent, disruption.pod,
                disruption.operation.id});
  };
  HookAnswer answer = askOf(available ? *member.pod : *peer);
  const bool cannot =
      answer.kind == HookAnswer::Kind::kFailed || answer.kind == HookAnswer::Kind::kRefused;
  const std::string unable = unableKey(disruption.operation);
  if (!cannot && answer.kind != HookAnswer::Kind::kNotAsked) context_.ports.hook_states.end(unable);
  if (available && cannot && peer != nullptr && membership.mode == Mode::kHttp &&
      context_.now - context_.ports.hook_states.since(unable, context_.now) >=
          std::chrono::seconds(membership.timeout_seconds))
    answer = askOf(*peer);
  if (answer.kind == HookAnswer::Kind::kDone) {
    context_.normalEvent("MemberLeft", "Leaving", disruption.pod.meta.name.str(),
                         disruption.pod.meta.name.str() + " has left its shard");
    return {};
  }
  if (answer.kind == HookAnswer::Kind::kRefused && member.wanted && available)
    return stay(disruption, member);
  return judgeRefusal(HookVerb::kLeave, disruption.pod, disruption.operation.id, answer,
                      {membership.timeout_seconds, HookFailure::kBlock});
}

// The member was to leave, its agent refused, and the spec wants it again. Once the agent confirms
// that it is a member, the operation ends.
ActionResult MemberHooks::stay(const Disruption& disruption, const Member& member) {
  const auto& membership = context_.group.spec.membership;
  const std::string id = stayId(disruption.operation);
  const HookAnswer answer =
      ask({HookVerb::kJoin, membership.mode, membership.http, *member.pod, *member.pod, id});
  if (answer.kind != HookAnswer::Kind::kDone)
    return judgeRefusal(HookVerb::kJoin, *member.pod, id, answer,
                        {membership.timeout_seconds, HookFailure::kBlock});
  forget(disruption.operation);
  const Answer written = context_.writes.patch(Resource::kPods, member.pod->meta.name.str(),
                                               {member.pod->meta.uid, {}},
                                               annotationPatch(kOperationAnnotation, nullptr));
  return written.ok() ? ActionResult{End::kStale, "the member stays"} : resultOf(written);
}

ActionResult MemberHooks::awaitSuccessor(const Disruption& disruption) {
  const auto [shard, member] = find(disruption.replica);
  if (member == nullptr || !shard->wanted || !member->operation ||
      member->operation->id != disruption.operation.id || !isSwitchingOver(*member) ||
      member->agent.switchover->start <= context_.now - kFastPathDuration ||
      successorOf(*shard, *member, context_.group.spec) != nullptr)
    return {};
  const auto timeout = std::chrono::seconds(context_.group.spec.switchover.timeout_seconds);
  if (timeout <= kFastPathDuration || !member->agent.role_reported) return {};
  may_ask_ = !isOutOfTime();
  return switchOver(disruption, *member, *shard, context_.group.spec.switchover.failure_policy);
}

ActionResult MemberHooks::beforeDisruption(const Disruption& disruption) {
  may_ask_ = !isOutOfTime();
  const auto [shard, member] = find(disruption.replica);
  if (member == nullptr || !member->hasPod()) return {End::kStale, "the member is not there"};
  // The whole shard is deleted: no member is left to take over.
  if (!shard->wanted) return {};
  if (hasNoAgent(*member)) return leave(disruption, *member, *shard);
  // An outdated member that has not joined or caught up is not asked its health gate. If its agent
  // has never answered, it switches over only if it leads, and only until the timeout.
  const kubeapi::group::Spec& spec = context_.group.spec;
  const bool skips_gate = isOutdatedAndUnanswered(*member, spec) && !hasFallenBehind(*member->pod);
  const bool silent = skips_gate && !member->agent.role_reported && !member->agent.joined;
  const auto switch_over = [&] {
    if (silent && !claimsToLead(*member, spec) && !isSwitchingOver(*member)) return ActionResult();
    return switchOver(disruption, *member, *shard,
                      silent ? HookFailure::kProceed : spec.switchover.failure_policy);
  };
  const bool switches = isSwitchingOver(*member);
  // The successor's label waits for this reconcile, so the gate is asked again only afterwards.
  const bool hurries =
      switches && member->agent.switchover->start > context_.now - kFastPathDuration;
  ActionResult result = hurries ? switch_over() : ActionResult();
  if (result.done() && !skips_gate) result = askHealthGate(disruption, *member);
  // During a switchover the others follow the new leader, so they are asked before and after it.
  if (result.done() && !switches) result = confirmOthers(*member, *shard);
  if (result.done() && !hurries) result = switch_over();
  if (result.done() && switches) result = confirmOthers(*member, *shard);
  if (result.done()) result = leave(disruption, *member, *shard);
  return result;
}

ActionResult MemberHooks::leaveInAbsence(const Disruption& disruption) {
  may_ask_ = !isOutOfTime();
  const auto [shard, member] = find(disruption.replica);
  if (member == nullptr) return {End::kStale, "the member is not wanted any more"};
  return leave(disruption, *member, *shard);
}

ActionResult MemberHooks::afterStart(Replica replica, const kubeapi::MemberPod& pod,
                                     HookVerb verb) {
  may_ask_ = !isOutOfTime();
  const bool join = verb == HookVerb::kJoin;
  // After a restart of its containers a pod has to catch up again, and a learner to join again.
  std::string id = fmt::format("{}/{}", pod.meta.uid.view(), text(verb));
  if (!join || annotation(pod, kJoinedAnnotation) != nullptr)
    id +=
        "/" + (hasFallenBehind(pod) ? annotation(pod, kCaughtUpRunAnnotation)->str() : runOf(pod));
  const auto& membership = context_.group.spec.membership;
  const Member* member = find(replica).member;
  HookAnswer answer;
  if (join) {
    answer = ask({verb, membership.mode, membership.http, pod, pod, id});
  } else if (member != nullptr && member->agent.deposed && member->agent.role_reported &&
             hasSyncCheck(context_.group.spec)) {
    // Its agent would confirm that it is in sync with itself.
    answer = deposedAnswer();
  } else {
    answer = ask({verb, Mode::kHttp, context_.group.spec.health_gates.http, pod, pod, id});
  }
  if (answer.kind == HookAnswer::Kind::kDone) return {};
  const auto& gates = context_.group.spec.health_gates;
  return judgeRefusal(
      verb, pod, id, answer,
      join ? Timeout{context_.group.spec.membership.timeout_seconds, HookFailure::kBlock}
           : Timeout{gates.timeout_seconds, gates.failure_policy});
}

}  // namespace stowage::statefulgroup
