#include "statefulgroup/plan/running_leave.h"

#include <algorithm>
#include <optional>
#include <string>

#include "statefulgroup/plan/hook_order.h"
#include "statefulgroup/plan/scale_in.h"

namespace stowage::statefulgroup {

using kubeapi::group::Spec;

namespace {

// Returns until when this operator's calls show that the agent may be running a `leave` about
// `subject`, or nullopt if it has sent none.
std::optional<WallTime> knownEndOfLeave(const Member& agent, const std::string& subject,
                                        const GroupCalls& calls) {
  std::optional<WallTime> until;
  const auto known = calls.members.find(agent.replica);
  if (known == calls.members.end()) return until;
  for (const HookCall& call : known->second.calls) {
    if (call.verb == HookVerb::kLeave && call.subject == subject)
      until = std::max(until, call.runs_until);
  }
  return until;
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
      for (Member& agent : shard.members) {
        if (!hasUndeletedPod(agent) || agent.phase == MemberPhase::kPending ||
            !mayBeRunning(agent, HookVerb::kLeave, now))
          continue;
        std::optional<WallTime> until = knownEndOfLeave(agent, subject, calls);
        if (!until && &agent == recordedAgentOf(member, subject, shard) &&
            std::ranges::none_of(shard.members, [&](const Member& any) {
              return knownEndOfLeave(any, subject, calls).has_value();
            }))
          until = observed.operated_since.value_or(WallTime()) +
                  membershipHookLimit(*agent.pod, HookVerb::kLeave, spec);
        if (until > now)
          agent.agent.leave_runs_until = std::max(agent.agent.leave_runs_until, until);
      }
    }
  }
}

}  // namespace stowage::statefulgroup
