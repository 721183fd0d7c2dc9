// nextCall() decides which hook the operator calls next, and in whose agent. It is a pure function.
// In each reconcile, MemberHooks (reconcile/member_hooks.h) carries out its steps for one goal,
// until the goal is reached or must wait. docs/reference/hooks.md is the contract with agents.
//
// The calls of each goal. A call is made only after the one before it has succeeded, and every
// reconcile starts again from the left. Hooks that the spec does not have are skipped.
//
//   kDisrupt      pre-disruption -> sync check of the others -> switchover -> leave -> pod stops
//   kLeave        leave (the member is down, and has lost its pod or its volume)
//   kJoin         join (after its pod has started)
//   kCatchUp      post-restart (after its containers have started)
//   kRemoveShard  removeShard, in one member
//
// `leave` is called only if the member is removed for good, by a scale-in or a replacement of its
// volumes, and its shard stays. It is never called for an update, or if the whole shard is removed.
// If no agent runs in the pod, the three steps before it are skipped. Once it has been sent, as
// recorded in the pod's operation, `pre-disruption` is skipped. `leave` is called in:
//   - the member's own agent, if the member is available or the hook may be running there;
//   - an available peer, if the member is unavailable or has no agent. Without one, it waits;
//   - a peer, too, once its own agent has failed or refused for membership.timeoutSeconds.
// If `leave` is refused and the spec wants the member again, `join` is called, and it stays.
//
// The phases of one call (HookCall). It is repeated with the same id until it succeeds:
//
//   kWaiting --sent, or read from the pod after a restart--> kUnknown --202--> kRunning
//   kUnknown, kRunning --200--> kSucceeded
//   kUnknown, kRunning --409--> kFailed --sent again--> kUnknown
//
// A call in stowage-agent stays in kWaiting until these recorded calls have ended (decision 0065):
//   removeShard   any join or removeShard in the shards that are being added or removed
//   join          a removeShard in these shards, and a leave about the same member in a peer
//   leave         a join of the same member
//   all three     any other recorded call in the same pod
// A call has ended if it has failed or succeeded, if its agent has stopped, or if its node has been
// unreachable for the hook's own time limit, after which the agent kills it.
//
// A timeout never cancels a call. It begins when a call first does not succeed, even in kWaiting,
// and again if the operator restarts. When it expires, the operator records one event, and then:
//   pre-disruption, post-restart (healthGates.timeoutSeconds) and switchover (its timeoutSeconds):
//       with failurePolicy Block the calls continue, and with Proceed the hook is skipped;
//   join, leave (membership.timeoutSeconds, or that of a running command): the calls continue;
//   removeShard (membership.timeoutSeconds, from its first failure): the calls continue, and the
//       group reports ShardRemovalBlocked.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

struct HookGoal {
  enum class Kind : std::uint8_t { kDisrupt, kLeave, kJoin, kCatchUp, kRemoveShard } kind;
  const ShardView& shard;
  const Member& member;
  const kubeapi::MemberPod& pod;  // It has only a name if the member has no pod.
  std::string id = {};            // The id of the operation, or of the shard's removal.
  bool is_permanent = false;      // The member is removed for good.
  // For kDisrupt, the operation as it is recorded on the pod.
  const Operation* operation = nullptr;
};

// A call that this reconcile has already made for the goal.
struct HookAttempt {
  HookCall call;
  const Member* agent = nullptr;
  HookAnswer answer;
  bool is_poll = false;
};

struct HookInput {
  const Observed& observed;
  const std::vector<ShardView>& shards;
  const GroupCalls& calls;
  const HookGoal& goal;
  const std::vector<HookAttempt>& attempts;
  WallTime now;
  bool may_call = true;  // This is false once the reconcile has waited too long for agents.
  bool has_recorded_leave = false;  // This reconcile has carried out kRecordLeave.
};

// The comments name the fields of NextCall.
enum class HookStep : std::uint8_t {
  kCall,           // Send `call` to `agent`.
  kRecordAndCall,  // Write it on the agent's pod first, for the next operator.
  kRecordLeave,    // First record in the pod's operation that `leave` is sent.
  kWait,           // Do not send it. `answer` says why, and counts as the agent's.
  kVerify,         // First read the records in the shard of `other` from the API server.
  kPoll,           // First ask `other` whether its recorded call has ended.
  kClear,          // First remove the record of `other`, whose call has ended.
  kCheckSync,      // Continue in reconcile/sync_check.h.
  kSwitchOver,     // Continue in reconcile/switchovers.h, with `policy`.
  kRetry,          // The last attempt has not succeeded. Apply its timeout.
  kDeny,           // No agent can be asked. `answer` says why.
  kStay,           // The member does not leave after all.
  kDone,
};

struct NextCall {
  HookStep step = HookStep::kDone;
  HookCall call = {};
  const Member* agent = nullptr;
  const Member* other = nullptr;
  HookAnswer answer = {};
  kubeapi::group::HookFailure policy = {};
};

NextCall nextCall(const HookInput& input);

// Returns the member in which removeShard is called, or nullptr if none runs an agent.
const Member* memberForRemoval(const ShardView& shard, const kubeapi::group::Spec& spec,
                               const GroupCalls& calls);
// Returns whether spec.agent has only the other hook of a pair, such as `leave` without `join`.
bool isOmitted(HookVerb verb, const kubeapi::group::Spec& spec);
// Returns whether the member's switchover has just begun. Other checks are then postponed, so that
// the new leader gets its label quickly.
bool hasJustBegunSwitchover(const Member& member, WallTime now);
inline constexpr base::Duration kFastPathDuration = std::chrono::seconds(10);
// Returns the refusal that stands in for the answer of a deposed leader to `post-restart`.
HookAnswer deposedAnswer();

}  // namespace stowage::statefulgroup
