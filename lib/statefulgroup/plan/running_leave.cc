#include "statefulgroup/plan/running_leave.h"

#include <algorithm>
#include <string>
#include <utility>

#include "statefulgroup/plan/hook_order.h"
#include "statefulgroup/plan/scale_in.h"

namespace stowage::statefulgroup {

using kubeapi::group::Spec;

namespace {

// Returns the latest `leave` about `subject` that this operator has sent to the shard, if any.
std::pair<const Member*, const HookCall*> lastLeaveOf(const std::string& subject,
                                                      const ShardView& shard,
                                                      const GroupCalls& calls) {
  std::pair<const Member*, const HookCall*> last;
  for (const Member& agent : shard.members) {
    const auto known = calls.members.find(agent.replica);
    if (known == calls.members.end()) continue;
    for (const HookCall& call : known->second.calls) {
      if (call.verb == HookVerb::kLeave && call.runs_until && call.subject == subject &&
          (last.second == nullptr || call.runs_until > last.second->runs_until))
        last = {&agent, &call};
    }
  }
  return last;
}

// Returns the member to which an earlier operator has sent the `leave`, as far as the pods show.
const Member* recordedAgentOf(const Member& member, const std::string& subject,
                              const ShardView& shard) {
  for (const Member& peer : shard.members) {
    const auto& hook = peer.agent.last_hook;
    if (hook && hook->verb == HookVerb::kLeave && hook->subject == subject) return &peer;
  }
  return member.operation && member.operation->agreed ? &member : nullptr;
}

}  // namespace

base::Duration membershipHookLimit(const kubeapi::MemberPod& pod, HookVerb verb, const Spec& spec) {
  const bool of_sidecar = spec.membership.http && spec.membership.http->of_agent;
  return std::max(membershipTimeoutOf(spec),
                  of_sidecar ? hookTimeoutOf(pod, verb) : base::Duration());
}

void timeRun(HookCall& call, const HookAnswer& answer, const Member& agent, const Spec& spec,
             WallTime now) {
  using Kind = HookAnswer::Kind;
  if (answer.kind == Kind::kNotAsked) return;
  if (answer.kind == Kind::kFailed) {
    // The call may have arrived although its answer is lost.
    const WallTime timeout = now + membershipTimeoutOf(spec);
    call.runs_until = std::min(call.runs_until.value_or(timeout), timeout);
  } else if (answer.kind == Kind::kWorking && !answer.lacks_hook) {
    call.runs_until = now + membershipHookLimit(*agent.pod, call.verb, spec);
  } else {
    call.runs_until = now;
  }
}

void findRunningLeaves(std::vector<ShardView>& shards, const Observed& observed,
                       const GroupCalls& calls, WallTime now) {
  const Spec& spec = observed.group->spec;
  // A request by annotation has no answer that shows whether anything is running.
  if (spec.membership.mode != kubeapi::group::HookMode::kHttp) return;
  for (ShardView& shard : shards) {
    for (Member& member : shard.members) {
      if (!leavesSince(member, spec)) continue;
      const std::string subject = Names(*observed.group).pod(member.replica);
      auto [agent, call] = lastLeaveOf(subject, shard, calls);
      if (agent == nullptr) agent = recordedAgentOf(member, subject, shard);
      if (agent == nullptr || !hasUndeletedPod(*agent) || agent->phase == MemberPhase::kPending ||
          !mayBeRunning(*agent, HookVerb::kLeave, now))
        continue;
      const WallTime until = call != nullptr
                                 ? *call->runs_until
                                 : observed.operated_since.value_or(WallTime()) +
                                       membershipHookLimit(*agent->pod, HookVerb::kLeave, spec);
      if (until > now) member.agent.leave_runs_until = until;
    }
  }
}

}  // namespace stowage::statefulgroup
