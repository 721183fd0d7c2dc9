// MemberHooks runs the hooks before a member is disrupted and after it has started, in the order of
// docs/reference/hooks.md. It belongs to one reconcile, and is not thread safe.
#pragma once

#include "statefulgroup/plan/actions.h"
#include "statefulgroup/reconcile/hook_order.h"
#include "statefulgroup/reconcile/switchovers.h"

namespace stowage::statefulgroup {

// A member that the operator is about to stop, temporarily or permanently.
struct Disruption {
  Replica replica;
  const kubeapi::MemberPod& pod;
  const Operation& operation;

  [[nodiscard]] bool isPermanent() const {
    return operation.kind == OperationKind::kScaleIn || operation.kind == OperationKind::kReplace;
  }
};

class MemberHooks {
 public:
  // All arguments must outlive this object.
  MemberHooks(const GroupContext& context, AgentCalls& calls, HookOrder& order,
              SyncCheck& sync_check, Switchovers& switchovers)
      : context_(context),
        calls_(calls),
        order_(order),
        sync_check_(sync_check),
        switchovers_(switchovers) {}

  // Succeeds when the member may be stopped. It runs the health gate, the sync check of the other
  // members, the switchover, and for a permanent removal `leave`.
  ActionResult beforeDisruption(const Disruption& disruption);
  // Denies the disruption during the first seconds of its switchover. It skips all other checks,
  // because the new leader's label waits for this reconcile.
  ActionResult awaitSuccessor(const Disruption& disruption);
  // Asks a peer to remove a member that is down. The member's next pod joins as a new member.
  ActionResult leaveInAbsence(const Disruption& disruption);
  // Calls `join` or `post-restart`. If failurePolicy Proceed ends the wait, it returns kDone with
  // an error text.
  ActionResult afterStart(Replica replica, const kubeapi::MemberPod& pod, HookVerb verb);
  // Notes that the pod changed during the hooks. Returns true the first time in this operation.
  bool isFirstChange(const Operation& operation);
  // Drops the timeouts of a completed operation.
  void forget(const Operation& operation);

 private:
  ActionResult askHealthGate(const Disruption& disruption, const Member& member);
  ActionResult switchOver(const Disruption& disruption, const Member& member,
                          const ShardView& shard);
  ActionResult leave(const Disruption& disruption, const Member& member, const ShardView& shard);
  bool hasLeaveFailedTooLong(const Operation& operation, const HookAnswer& answer);
  ActionResult stay(const Disruption& disruption, const Member& member);
  [[nodiscard]] const kubeapi::MemberPod* peerOf(const Member& member,
                                                 const ShardView& shard) const;

  const GroupContext& context_;
  AgentCalls& calls_;
  HookOrder& order_;
  SyncCheck& sync_check_;
  Switchovers& switchovers_;
};

}  // namespace stowage::statefulgroup
