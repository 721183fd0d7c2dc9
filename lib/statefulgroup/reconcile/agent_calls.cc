#include "statefulgroup/reconcile/agent_calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "statefulgroup/json_value.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/plan/desired.h"
#include "statefulgroup/reconcile/shard_facts.h"

namespace stowage::statefulgroup {

using kubeapi::group::HookFailure;
using kubeapi::group::HookMode;

namespace {

using End = ActionResult::End;

// An agent that takes longer is asked after the others the next time.
constexpr base::Duration kSlow = std::chrono::seconds(1);

// By then the agents that are asked first have answered or reached their timeout.
constexpr base::Duration kUntilOthersAnswered = std::chrono::seconds(2);

// The agent answers 202 if removeShard takes longer.
constexpr std::int32_t kRemovalCallSeconds = 5;

// A hook may still be running after the user has removed it from the spec, so a cancelled call
// needs only spec.agent.
std::pair<HookMode, std::optional<kubeapi::group::Hook>> endpointOf(
    const AgentCalls::Question& question, const kubeapi::group::Spec& spec) {
  const HookVerb verb = question.call.verb;
  if (verb == HookVerb::kRemoveShard || question.cancelled)
    return {HookMode::kHttp,
            kubeapi::group::Hook{spec.agent->port, kubeapi::group::HookScheme::kHttps,
                                 kRemovalCallSeconds, true}};
  if (isOmitted(verb, spec)) return {HookMode::kNone, std::nullopt};
  if (verb == HookVerb::kSwitchover) return {spec.switchover.mode, spec.switchover.http};
  if (verb == HookVerb::kJoin || verb == HookVerb::kLeave)
    return {spec.membership.mode, spec.membership.http};
  return {HookMode::kHttp, spec.health_gates.http};
}

std::string remedyForOldAgent(const Member& member, const Observed& observed) {
  const kubeapi::StatefulGroup& group = *observed.group;
  // No member is updated until the hook of a reverted removal is known to have ended.
  if (member.agent.last_hook && member.agent.last_hook->verb == HookVerb::kRemoveShard &&
      member.replica.shard < observed.desiredShards())
    return fmt::format(
        "once its log shows that the hook has ended: kubectl annotate pod {} -n {} {}-",
        member.pod->meta.name.view(), group.meta.ns.view(), kLastHookAnnotation);
  const kubeapi::group::RollingUpdate& rules = rollingUpdateOf(group.spec);
  const bool keeps_pods =
      group.spec.update_strategy.type == kubeapi::group::UpdateType::kOnDelete ||
      rules.pod_update_policy == kubeapi::group::PodUpdatePolicy::kInPlaceOnly ||
      rules.partition > 0 || rules.shard_partition > 0;
  const std::string first = keeps_pods ? "let updateStrategy recreate all pods, and " : "";
  const std::string update = group.spec.agent->image.empty()
                                 ? fmt::format("update it: kubectl stowage restart {} -n {}",
                                               group.meta.name.view(), group.meta.ns.view())
                                 : "set agent.image to the operator's image";
  // In a shard that is being removed, `join` may do nothing, or wait for the old agent. A surplus
  // member that has failed gets no new pod, and cannot leave before the others have joined.
  return first + update +
         "; if the update does not finish, restore spec.shards and spec.replicas until it has";
}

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
    case HookVerb::kRemoveShard:  // reported by a condition instead (shard_removal.cc)
    case HookVerb::kJoin:
      break;
  }
  return {"MembershipFailed", "Joining", "has not joined its shard's membership",
          "the operator waits before it stops another member", ""};
}

}  // namespace

AgentCalls::AgentCalls(const GroupContext& context, const std::vector<ShardView>& shards)
    : context_(context), shards_(shards) {
  GroupCalls& calls = context.memory.hooks;
  calls.removal_waited = std::exchange(calls.removal_waits, false);
  auto before = std::exchange(calls.members, {});
  for (const ShardView& shard : shards) {
    for (const Member& member : shard.members) {
      const bool is_known = calls.members.insert(before.extract(member.replica)).inserted;
      if (is_known || member.agent.last_hook)
        calls.members[member.replica].observe(member.pod.get(), member.agent.last_hook);
    }
  }
}

MemberCalls& AgentCalls::of(const Member& member) {
  MemberCalls& calls = context_.memory.hooks.members[member.replica];
  if (member.hasPod() && calls.pod_uid.empty())
    calls.observe(member.pod.get(), member.agent.last_hook);
  return calls;
}

AgentCalls::Found AgentCalls::find(Replica replica) const {
  for (const ShardView& shard : shards_) {
    if (shard.index != replica.shard) continue;
    for (const Member& member : shard.members) {
      if (member.replica == replica) return {&shard, &member};
    }
  }
  return {};
}

kubeapi::hooks::Request AgentCalls::factsFor(const Question& question) const {
  const auto replica = context_.names.replicaOf(question.subject.meta.name.view());
  const ShardView* shard = replica ? find(*replica).shard : nullptr;
  if (shard == nullptr) return {};
  kubeapi::hooks::Request facts =
      hookFacts(context_.observed, shards_, *shard, *replica, question.call.verb);
  facts.cancelled = question.cancelled;
  if (question.candidate != nullptr) facts.candidate = question.candidate->pod->meta.name.str();
  return facts;
}

HookAnswer AgentCalls::ask(const Question& question) {
  const auto [mode, http] = endpointOf(question, context_.group.spec);
  if (mode == HookMode::kNone) return {};
  if (mode == HookMode::kPodAnnotation) return askByAnnotation(question);
  if (!may_ask_)
    return {HookAnswer::Kind::kNotAsked, "the operator waits for other agents of the group first"};
  if (!http) return {HookAnswer::Kind::kFailed, "the hook has no http"};
  HookAnswer answer =
      context_.ports.hooks.ask({*question.agent.pod, question.subject, *http, question.call.verb,
                                question.call.id, question.leaving, factsFor(question)});
  waited_ += answer.took;
  const bool is_slow_or_failed = answer.took >= kSlow || answer.kind == HookAnswer::Kind::kFailed;
  of(question.agent).last_failure = is_slow_or_failed ? ++context_.memory.hooks.failures : 0;
  return answer;
}

// An agent that does not know cancelled calls starts their hook, so the test uses `post-restart`,
// which may run at any time.
HookAnswer AgentCalls::checkAgent(const Member& member) {
  if (of(member).is_agent_supported) return {};
  const HookCall test{HookVerb::kPostRestart, member.pod->meta.name.str(), "version"};
  HookAnswer answer =
      ask({.call = test, .agent = member, .subject = *member.pod, .cancelled = true});
  if (answer.kind == HookAnswer::Kind::kFailed || answer.kind == HookAnswer::Kind::kNotAsked ||
      answer.message.ends_with("of another operation is still running"))
    return answer;
  of(member).is_agent_supported = answer.message == "the hook is not running";
  if (of(member).is_agent_supported) return {};
  return {HookAnswer::Kind::kFailed,
          "its agent is too old; " + remedyForOldAgent(member, context_.observed)};
}

// The operator writes the question on the pod, and a user or another controller the answer.
HookAnswer AgentCalls::askByAnnotation(const Question& question) {
  const Symbol* answer = question.subject.meta.annotations.find(kAnswerAnnotation);
  if (answer != nullptr && answer->view() == "done " + question.call.id) return {};
  if (answer != nullptr && answer->view() == "refused " + question.call.id)
    return {HookAnswer::Kind::kRefused, "refused by annotation"};
  const std::string request = requestAnnotationOf(question.call);
  const Symbol* asked = question.subject.meta.annotations.find(kRequestAnnotation);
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

ActionResult AgentCalls::applyTimeout(HookCall& call, const HookAnswer& answer,
                                      std::int32_t seconds, HookFailure policy) {
  // The status shows the agent's last answer while the operator has no time to ask again.
  const bool was_asked = answer.kind != HookAnswer::Kind::kNotAsked;
  const std::string latest = answer.message.empty() ? "no answer yet" : answer.message;
  if (was_asked) call.last_answer = latest;
  const std::string& words = call.last_answer.empty() ? latest : call.last_answer;
  const std::string reason = fmt::format("{} of {}: {}", text(call.verb), call.subject, words);
  if (!was_asked) return {End::kDenied, reason, {}, kUntilOthersAnswered};
  call.since = call.since.value_or(context_.now);
  const bool late = context_.now - *call.since >= std::chrono::seconds(seconds);
  const bool goes_on = late && policy == HookFailure::kProceed;
  const auto outcome = goes_on ? HookCall::Timeout::kProceeds : HookCall::Timeout::kBlocks;
  if (late && std::exchange(call.timeout, outcome) != outcome) {
    const TimeoutEvent event = timeoutEventOf(call.verb);
    context_.warningEvent(event.reason, event.action, call.subject,
                          fmt::format("{} {} within {} s ({}), and {}", call.subject, event.what,
                                      seconds, words, goes_on ? event.goes_on : event.waits));
  }
  if (goes_on) return {End::kDone, reason};
  return {End::kDenied, reason + (late ? " (timed out)" : "")};
}

}  // namespace stowage::statefulgroup
