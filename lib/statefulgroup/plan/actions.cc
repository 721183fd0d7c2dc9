#include "statefulgroup/plan/actions.h"

namespace stowage::statefulgroup {

Replica replicaOf(const Action& action) {
  return std::visit([](const auto& step) { return step.replica; }, action.step);
}

Operation operationOn(const Member& member, OperationKind kind, const Symbol& revision,
                      WallTime now) {
  if (member.operation && member.operation->kind == kind &&
      member.operation->revision == revision) {
    Operation same = *member.operation;
    same.move = false;  // a rule that takes over a move has a reason of its own
    return same;
  }
  Operation operation = newOperation(member.pod->meta.uid, kind, revision, now);
  // If an earlier operation made the member unavailable, the new one inherits that responsibility.
  operation.down_before = member.operation ? member.operation->down_before : !member.available();
  // The kubelet may not have finished the previous in-place change.
  if (isInPlace(kind) && member.operation) operation.was = member.operation->was;
  return operation;
}

ChangePod changeInPlace(const Member& member, WallTime now, bool voluntary) {
  const OperationKind kind =
      member.in_place == InPlace::kRestart ? OperationKind::kInPlace : OperationKind::kResize;
  return {member.replica,
          member.pod,
          member.revisions.pod,
          member.revisions.target,
          operationOn(member, kind, member.revisions.target, now),
          voluntary};
}

}  // namespace stowage::statefulgroup
