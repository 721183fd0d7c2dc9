#include "statefulgroup/reconcile/shard_removal.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/roles.h"
#include "statefulgroup/plan/shard_lifecycle.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/reconcile/older_claims.h"

namespace stowage::statefulgroup {

namespace {

constexpr base::Duration kRemovalPoll = std::chrono::seconds(2);
constexpr base::Duration kRemovalRetry = std::chrono::seconds(5);
// The agent answers 202 if the command takes longer.
constexpr std::int32_t kRemovalCallSeconds = 5;

bool mayHoldData(const Member& member, const kubeapi::StatefulGroup& group) {
  if (!member.revisions.served.empty() ||
      (member.hasPod() && member.phase != MemberPhase::kPending))
    return true;
  return std::ranges::any_of(member.claims, [&](const ObservedClaim& one) {
    return one.claim && (one.claim->meta.annotations.find(kJoinedAnnotation) != nullptr ||
                         predatesGroup(*one.claim, group));
  });
}

// The hook may cost a member its role or its readiness. The member in which it is running is
// therefore asked again, so that it does not start a second time in another one.
const Member* memberToAsk(const ShardView& shard, const kubeapi::group::Spec& spec,
                          const HookOrder& order) {
  const Member* leader = leaderOf(shard, spec);
  const auto rank = [&](const Member& member) {
    return std::tuple(order.isCalledIn(member, HookVerb::kRemoveShard), &member == leader,
                      member.inSync(), member.available());
  };
  const Member* best = nullptr;
  for (const Member& member : shard.members) {
    const bool runs = isReady(member) || member.phase == MemberPhase::kStarting;
    if (!runs || member.node.state != ObservedNode::State::kReady || !hasAgentSidecar(*member.pod))
      continue;
    if (best == nullptr || rank(member) > rank(*best)) best = &member;
  }
  return best;
}

// The annotation makes the members join again if the user raises spec.shards after all.
HookAnswer markForRemoval(const GroupContext& context, const ShardView& shard,
                          const std::string& id) {
  for (const Member& member : shard.members) {
    if (!hasUndeletedPod(member)) continue;
    const kubeapi::ObjectMeta& pod = member.pod->meta;
    const Symbol* mark = pod.annotations.find(kShardRemovalAnnotation);
    if (mark != nullptr && mark->view() == id) continue;
    const Answer written = context.writes.patch(Resource::kPods, pod.name.str(), {pod.uid, {}},
                                                annotationPatch(kShardRemovalAnnotation, id));
    if (!written.ok())
      return {HookAnswer::Kind::kFailed,
              fmt::format("annotating pod {}: {}", pod.name.view(), written.message)};
  }
  return {};
}

HookAnswer askShard(const GroupContext& context, const ShardView& shard, const std::string& id,
                    AgentCalls& calls, HookOrder& order) {
  const kubeapi::StatefulGroup& group = context.group;
  const Member* member = memberToAsk(shard, group.spec, order);
  if (member == nullptr)
    return {HookAnswer::Kind::kFailed, "none of its members runs an agent that could be asked"};
  if (HookAnswer marked = markForRemoval(context, shard, id);
      marked.kind != HookAnswer::Kind::kDone)
    return marked;
  const std::optional http = kubeapi::group::Hook{
      group.spec.agent->port, kubeapi::group::HookScheme::kHttps, kRemovalCallSeconds, true};
  const kubeapi::MemberPod& pod = *member->pod;
  calls.beginMember();
  HookAnswer answer = order.ask({HookVerb::kRemoveShard, kubeapi::group::HookMode::kHttp, http, pod,
                                 pod, order.idOfAttempt(*member, id)});
  if (answer.unknown_hook)
    answer.message = fmt::format(
        "its agent is too old for this hook; to update it: kubectl stowage restart {} -n {}",
        group.meta.name.view(), group.meta.ns.view());
  answer.message = fmt::format("removeShard of {}: {}", pod.meta.name.view(), answer.message);
  return answer;
}

}  // namespace

ShardRemoval releaseLastShard(const GroupContext& context, const ObservedGroup& view,
                              const GroupPlan& plan, AgentCalls& calls, HookOrder& order,
                              ResultBuilder& result) {
  if (context.observed.unreleased_shards == 0) return {};
  const kubeapi::StatefulGroup& group = context.group;
  const ShardView& shard = view.shards.at(group.spec.shards - 1);
  // With the generation, an agent's earlier success does not count for a later removal.
  const std::string id = fmt::format("{}/RemoveShard/{}/{}", group.meta.uid.view(), shard.index,
                                     group.meta.generation);
  HookAnswer answer{HookAnswer::Kind::kNotAsked, shardRemovalObstacle(view, plan)};
  if (std::ranges::none_of(shard.members,
                           [&](const Member& member) { return mayHoldData(member, group); })) {
    // A scale-out whose pods never started can be undone, although no agent can be asked.
    answer = markForRemoval(context, shard, id);
  } else if (group.status.established_shards == 0 ||
             group.status.established_shards > shard.index) {
    // If the user reverts the removal, only the status tells that the shard must join as a new one.
    result.requeueAfter(kRequeueSoon);
    return {};
  } else if (answer.message.empty()) {
    answer = askShard(context, shard, id, calls, order);
  }
  if (answer.kind == HookAnswer::Kind::kDone) {
    context.normalEvent("ShardReleased", "RemovingShard", {},
                        fmt::format("shard {} is ready to be removed", shard.index));
    result.requeueAfter(kRequeueSoon);
    return {.released = true};
  }
  const bool is_running = answer.kind == HookAnswer::Kind::kWorking;
  result.requeueAfter(is_running ? kRemovalPoll : kRemovalRetry);
  // A long first run is progress. After a failure the time keeps counting, also during retries.
  HookStates& states = context.ports.hook_states;
  const std::string key = questionKey(HookVerb::kRemoveShard, id);
  if (answer.kind == HookAnswer::Kind::kRefused || answer.kind == HookAnswer::Kind::kFailed)
    states.setLastAnswer(key, answer.message);
  const bool blocked = !states.lastAnswer(key).empty() &&
                       context.now - states.since(key, context.now) >=
                           std::chrono::seconds(group.spec.membership.timeout_seconds);
  return {.blocked = blocked, .waits_for = std::move(answer.message)};
}

}  // namespace stowage::statefulgroup
