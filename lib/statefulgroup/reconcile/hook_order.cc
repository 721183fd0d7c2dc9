#include "statefulgroup/reconcile/hook_order.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/shard_lifecycle.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

namespace {

using Question = AgentCalls::Question;

// If both hooks keep failing, they take turns. Each turn changes pods, which starts the next
// reconcile at once, so a turn needs a minimum length.
constexpr base::Duration kShortestTurn = std::chrono::seconds(5);

// The keys under which HookStates remembers what the records do not say.
std::string failedKey(const Member& member) { return "failed in " + member.pod->meta.uid.str(); }
std::string removalWaitsKey(const kubeapi::StatefulGroup& group) {
  return "removal waits in " + group.meta.uid.str();
}

bool isSameCall(const std::optional<HookRecord>& record, const Question& question) {
  return record && record->verb == question.verb && record->id == question.id &&
         record->subject == question.subject.meta.name.view();
}

bool mustEndBefore(const HookRecord& record, const Question& question) {
  if (record.verb == HookVerb::kRemoveShard || question.verb == HookVerb::kRemoveShard)
    return record.verb != HookVerb::kLeave && question.verb != HookVerb::kLeave;
  return record.verb != question.verb && record.subject == question.subject.meta.name.view();
}

// An agent kills a hook after its timeout, and the operator starts none on an unreachable node.
bool mayBeRunning(const Member& member, HookVerb verb, WallTime now) {
  const auto is_stopped_agent = [](const kubeapi::MemberContainerStatus& container) {
    return container.name == "stowage-agent" && !container.waiting_reason.empty();
  };
  if (kubeapi::isTerminal(*member.pod) ||
      std::ranges::any_of(member.pod->init_container_statuses, is_stopped_agent))
    return false;
  if (member.node.state != ObservedNode::State::kUnreachable)
    return member.node.state == ObservedNode::State::kReady;
  return !member.node.since || now - *member.node.since <= hookTimeoutOf(*member.pod, verb);
}

// An agent gives these answers only if it runs nothing for the call.
bool lacksHook(const HookAnswer& answer) {
  return answer.unknown_hook || answer.message.ends_with("has not reached this pod yet");
}

Symbol lastHookOf(const kubeapi::MemberPodPtr& pod) {
  const Symbol* record = pod == nullptr ? nullptr : pod->meta.annotations.find(kLastHookAnnotation);
  return record == nullptr ? Symbol() : *record;
}

}  // namespace

HookOrder::HookOrder(const GroupContext& context, AgentCalls& calls)
    : context_(context),
      calls_(calls),
      established_shards_(previouslyEstablished(context.observed)),
      removal_waited_(context.ports.hook_states.end(removalWaitsKey(context.group))) {}

const std::optional<HookRecord>& HookOrder::recordOf(const Member& member) const {
  const auto found = written_.find(member.replica);
  return found == written_.end() ? member.agent.last_hook : found->second;
}

bool HookOrder::hasFailed(const Member& member) const {
  return !context_.ports.hook_states.lastAnswer(failedKey(member)).empty();
}

bool HookOrder::isCalledIn(const Member& member, HookVerb verb) const {
  const std::optional<HookRecord>& record = recordOf(member);
  return record && record->verb == verb && !hasFailed(member);
}

std::string HookOrder::idOfAttempt(const Member& member, const std::string& id) const {
  const std::optional<HookRecord>& record = recordOf(member);
  if (record && record->id.starts_with(id + "/")) return record->id;
  const auto now = std::chrono::floor<std::chrono::milliseconds>(context_.now.time_since_epoch());
  return fmt::format("{}/{}", id, now.count());
}

// The hooks of added and removed shards move data between all shards, so they are ordered together.
// A member of any other shard can join meanwhile.
std::vector<const ShardView*> HookOrder::shardsAround(const Member& agent) const {
  std::vector<const ShardView*> shards;
  for (const ShardView& shard : calls_.shards()) {
    if (shard.index == agent.replica.shard ||
        std::min(shard.index, agent.replica.shard) >= established_shards_)
      shards.push_back(&shard);
  }
  return shards;
}

// A new operator's caches may lack the records of its predecessor. Later ones are its own writes,
// for which each reconcile waits anyway.
bool HookOrder::areRecordsCurrent(const ShardView& shard) {
  HookStates& states = context_.ports.hook_states;
  const std::string key =
      fmt::format("records of {}/{}", context_.group.meta.uid.view(), shard.index);
  if (!states.lastAnswer(key).empty()) return true;
  for (const Member& member : shard.members) {
    const Answer live = context_.writes.get(Resource::kPods, context_.names.pod(member.replica));
    if (readFailed(live) || lastHookOf(decode<kubeapi::MemberPod>(live)) != lastHookOf(member.pod))
      return false;
  }
  states.setLastAnswer(key, "current");
  return true;
}

Answer HookOrder::write(const Member& member, std::optional<HookRecord> record) {
  const nlohmann::json value =
      record ? nlohmann::json(encodeHookRecord(*record, *member.pod)) : nlohmann::json();
  // The patch has no resourceVersion, because this reconcile may already have changed the pod.
  Answer answer = context_.writes.patch(Resource::kPods, member.pod->meta.name.str(),
                                        {member.pod->meta.uid, {}},
                                        annotationPatch(kLastHookAnnotation, value));
  if (answer.ok()) written_[member.replica] = std::move(record);
  return answer;
}

// Returns kDone or kRefused if the recorded hook has ended.
HookAnswer::Kind HookOrder::outcomeOf(const Question& question, const Member& other) {
  const HookRecord& record = *recordOf(other);
  if (hasFailed(other) || !mayBeRunning(other, record.verb, context_.now))
    return HookAnswer::Kind::kRefused;
  if (other.node.state != ObservedNode::State::kReady) return HookAnswer::Kind::kFailed;
  kubeapi::MemberPod subject;
  subject.meta.name = record.subject;
  const HookAnswer answer = calls_.ask({.verb = record.verb,
                                        .mode = question.mode,
                                        .http = question.http,
                                        .agent = *other.pod,
                                        .subject = subject,
                                        .id = record.id,
                                        .cancelled = true});
  if (answer.kind != HookAnswer::Kind::kRefused && !lacksHook(answer)) return answer.kind;
  context_.ports.hook_states.setLastAnswer(failedKey(other), "failed");
  return HookAnswer::Kind::kRefused;
}

// Removes the record of the other member's hook if that has ended. Otherwise it returns what the
// question waits for.
std::string HookOrder::awaitEnd(const Question& question, const Member& other) {
  const HookRecord record = *recordOf(other);
  const std::string_view pod = other.pod->meta.name.view();
  std::string waits = fmt::format("waiting for {} in {} to end", text(record.verb), pod);
  const bool is_recent =
      record.start <= context_.now && context_.now - record.start < kShortestTurn;
  if (question.verb == HookVerb::kJoin && record.verb != HookVerb::kJoin && is_recent) return waits;
  const HookAnswer::Kind outcome = outcomeOf(question, other);
  if (outcome != HookAnswer::Kind::kDone && outcome != HookAnswer::Kind::kRefused) return waits;
  // The shard is about to be deleted, so its members must not return to the cluster. The record
  // keeps them waiting, while members of other shards may join.
  if (outcome == HookAnswer::Kind::kDone && record.verb == HookVerb::kRemoveShard &&
      question.verb == HookVerb::kJoin && other.wanted &&
      other.replica.shard >= context_.observed.desiredShards()) {
    const int shard = context_.names.replicaOf(question.agent.meta.name.view())->shard;
    return shard == other.replica.shard ? "the shard is being removed" : "";
  }
  const Answer written = write(other, std::nullopt);
  if (!written.ok() && !isRefused(written))
    return fmt::format("annotating pod {}: {}", pod, written.message);
  context_.ports.hook_states.end(failedKey(other));
  return {};
}

// Returns why the hook must not be called now, or an empty string.
std::string HookOrder::obstacleTo(const Question& question, const Member& agent) {
  if (agent.node.state == ObservedNode::State::kUnreachable)
    return fmt::format("node {} does not answer", agent.pod->node_name.view());
  // Members that keep failing to join would otherwise overlap, and delay a removal forever.
  const bool is_running = isSameCall(recordOf(agent), question) && !hasFailed(agent);
  if (question.verb == HookVerb::kJoin && !is_running && removal_waited_ &&
      agent.replica.shard >= established_shards_)
    return "removeShard runs first";
  for (const ShardView* shard : shardsAround(agent)) {
    if (!areRecordsCurrent(*shard)) return "the operator's caches are out of date";
    for (const Member& other : shard->members) {
      const std::optional<HookRecord>& record = recordOf(other);
      // A pod has only one record, so any other call in it must end first. A record that stayed
      // could also make an agent of version 0.4.0 repeat a failed `join` after the member has left.
      if (!record ||
          (&other == &agent ? isSameCall(record, question) : !mustEndBefore(*record, question)))
        continue;
      if (std::string waits = awaitEnd(question, other); !waits.empty()) return waits;
    }
  }
  return {};
}

HookAnswer HookOrder::call(const Question& question, const Member& agent) {
  HookStates& states = context_.ports.hook_states;
  if (!isSameCall(recordOf(agent), question)) {
    const Answer written = write(agent, HookRecord{question.verb, question.subject.meta.name.str(),
                                                   question.id, context_.now});
    // If an admission policy refuses the record, the member must still be able to join and leave.
    if (!written.ok() && !isRefused(written))
      return {HookAnswer::Kind::kFailed,
              fmt::format("annotating pod {}: {}", agent.pod->meta.name.view(), written.message)};
  }
  HookAnswer answer = calls_.ask(question);
  if (answer.kind == HookAnswer::Kind::kRefused) {
    states.setLastAnswer(failedKey(agent), "failed");
  } else if (answer.kind != HookAnswer::Kind::kNotAsked) {
    states.end(failedKey(agent));
  }
  if (std::optional<HookRecord> record = recordOf(agent);
      record && !record->blocks_switchover && question.verb == HookVerb::kRemoveShard &&
      answer.kind == HookAnswer::Kind::kWorking && !answer.allows_switchover &&
      !lacksHook(answer)) {
    record->blocks_switchover = true;
    write(agent, std::move(record));  // If this fails, the next call repeats it.
  }
  return answer;
}

HookAnswer HookOrder::ask(const Question& question) {
  const auto replica = context_.names.replicaOf(question.agent.meta.name.view());
  const Member* agent = replica ? calls_.find(*replica).member : nullptr;
  const bool is_own_leave =
      question.verb == HookVerb::kLeave && question.agent.meta.uid == question.subject.meta.uid;
  // A custom agent may answer 202 without a time limit, so the operator cannot wait for it.
  if (!question.http || !question.http->of_agent || !calls_.mayAsk() || agent == nullptr ||
      !agent->hasPod() || (is_own_leave && calls_.isOmitted(question)))
    return calls_.ask(question);
  if (std::string obstacle = obstacleTo(question, *agent); !obstacle.empty()) {
    if (question.verb == HookVerb::kRemoveShard)
      context_.ports.hook_states.begin(removalWaitsKey(context_.group));
    return {HookAnswer::Kind::kWorking, std::move(obstacle)};
  }
  // A member's own `leave` needs no record, because its `join` runs in the same agent.
  if (is_own_leave) return calls_.ask(question);
  return calls_.isOmitted(question) ? HookAnswer() : call(question, *agent);
}

}  // namespace stowage::statefulgroup
