#include "statefulgroup/reconcile/agent_calls.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "statefulgroup/json_value.h"
#include "statefulgroup/labels.h"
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
    case HookVerb::kRemoveShard:
      return agent.remove_shard.empty();
    case HookVerb::kJoin:
      break;
  }
  return agent.join.empty();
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

std::string questionKey(HookVerb verb, const std::string& id) {
  return fmt::format("{} {}", text(verb), id);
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
  kubeapi::hooks::Request facts = shardFacts(context_.group, *shard, *replica, question.verb);
  addGroupFacts(context_.observed, shards_, shard->index, facts);
  facts.cancelled = question.cancelled;
  // An agent before version 0.5.0 starts a failed hook again. If the hook has refused to leave so
  // few shards, it must refuse again.
  if (question.cancelled && question.verb == HookVerb::kRemoveShard) {
    facts.desired_shards = std::min(facts.desired_shards, shard->index);
    facts.new_shard = false;
  }
  // A repeated `join` must not do nothing because its shard is being removed by now. The agent
  // would remember the success, and report it if the user reverts the removal.
  if (question.cancelled && question.verb == HookVerb::kJoin &&
      shard->index >= facts.desired_shards && !question.id.ends_with(kJoinedDuringRemoval)) {
    facts.desired_shards = shard->index + 1;
    facts.new_shard = question.id.ends_with(kNewShardSuffix);
  }
  if (question.candidate != nullptr) facts.candidate = question.candidate->pod->meta.name.str();
  return facts;
}

bool AgentCalls::isOmitted(const Question& question) const {
  return question.http && question.http->of_agent &&
         isHookOmitted(question.verb, *context_.group.spec.agent);
}

HookAnswer AgentCalls::ask(const Question& question) {
  // A hook may still be running after the user has removed it from the spec.
  if (question.mode == HookMode::kNone || (isOmitted(question) && !question.cancelled)) return {};
  if (question.mode == HookMode::kHttp && !may_ask_)
    return {HookAnswer::Kind::kNotAsked, "the operator waits for other agents of the group first"};
  HookAnswer answer;
  if (question.mode == HookMode::kPodAnnotation) {
    answer = askByAnnotation(question);
  } else if (!question.http) {
    answer = {HookAnswer::Kind::kFailed, "the hook has no http"};
  } else {
    answer =
        context_.ports.hooks.ask({question.agent, question.subject, *question.http, question.verb,
                                  question.id, question.leaving, factsFor(question)});
    waited_ += answer.took;
    context_.ports.hook_states.hadTrouble(
        question.agent.meta.uid, answer.took >= kSlow || answer.kind == HookAnswer::Kind::kFailed);
  }
  // A switchover is done only once another member reports the role.
  if (answer.kind == HookAnswer::Kind::kDone && question.verb != HookVerb::kSwitchover)
    context_.ports.hook_states.end(questionKey(question.verb, question.id));
  return answer;
}

// The operator writes the question on the pod, and a user or another controller the answer.
HookAnswer AgentCalls::askByAnnotation(const Question& question) {
  const Symbol* answer = question.subject.meta.annotations.find(kAnswerAnnotation);
  if (answer != nullptr && answer->view() == "done " + question.id) return {};
  if (answer != nullptr && answer->view() == "refused " + question.id)
    return {HookAnswer::Kind::kRefused, "refused by annotation"};
  const std::string request = fmt::format("{} {}", text(question.verb), question.id);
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

// Each question has a timeout of its own: earlier ones do not count.
ActionResult AgentCalls::judgeRefusal(HookVerb verb, const kubeapi::MemberPod& pod,
                                      const std::string& id, const HookAnswer& answer,
                                      Timeout timeout) {
  const std::string_view name = pod.meta.name.view();
  const std::string key = questionKey(verb, id);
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

}  // namespace stowage::statefulgroup
