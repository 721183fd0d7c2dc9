#include "statefulgroup/reconcile/shard_progress.h"

#include "kubeapi/stowage/member_pod.h"

namespace stowage::statefulgroup {

namespace {

using End = ActionResult::End;

// Role changes and calls to agents run even if other actions fail, because Services select pods by
// role and an agent may be waiting for its call.
bool isIndependent(const Action& action) {
  return std::holds_alternative<SetRole>(action.step) ||
         std::holds_alternative<HandOver>(action.step) ||
         std::holds_alternative<RefuseSwitchover>(action.step) ||
         std::holds_alternative<EndSwitchover>(action.step) ||
         std::holds_alternative<AskMember>(action.step);
}

// The action changes only metadata, which agents may read before they answer.
bool isMetadataChange(const Action& action) {
  const auto* change = std::get_if<ChangePod>(&action.step);
  return (change != nullptr && !change->operation) ||
         std::holds_alternative<SetCounts>(action.step);
}

// A volume that cannot be replaced yet delays its own member, and the removal of any pod that may
// still serve. The repair of other members goes on.
bool repairsAnother(const Action& action, const Replica& than) {
  if (const auto* member = std::get_if<CreateMember>(&action.step))
    return !(member->replica == than);
  if (const auto* removal = std::get_if<RemovePod>(&action.step))
    return !removal->voluntary && kubeapi::isTerminal(*removal->pod);
  const auto* claims = std::get_if<CreateClaims>(&action.step);
  return claims != nullptr && !(claims->replica == than);
}

}  // namespace

bool isCreation(const Action& action) {
  return std::holds_alternative<CreateMember>(action.step) ||
         std::holds_alternative<CreateClaims>(action.step);
}

bool ShardProgress::allows(const Action& action) const {
  // If the plan both creates and removes a member, the removal is only meant for the case that the
  // creation fails.
  const auto* removal = std::get_if<RemovePod>(&action.step);
  if (created_ && removal != nullptr && removal->voluntary) return false;
  const auto* role = std::get_if<SetRole>(&action.step);
  if (role != nullptr && role->effect == SetRole::Effect::kGains && label_stuck_) return false;
  // The API server would refuse these for their preconditions. The write wakes the next reconcile.
  if ((removal != nullptr || isMetadataChange(action) ||
       std::holds_alternative<ChangePod>(action.step)) &&
      relabelled_.contains(replicaOf(action)))
    return false;
  if (isIndependent(action) || (isMetadataChange(action) && !metadata_failed_)) return true;
  if (replacing_ && !repairsAnother(action, *replacing_)) return false;
  // A member that cannot be created is absent either way, and delays no other creation.
  return !failed_ || isCreation(action);
}

void ShardProgress::record(const Action& action, const ActionResult& result) {
  // This includes a pod that another client created, and a name that a terminating pod still holds.
  created_ = created_ || (std::holds_alternative<CreateMember>(action.step) &&
                          result.end != End::kFailed && result.end != End::kRejected);
  if (const auto* role = std::get_if<SetRole>(&action.step)) {
    if (result.done()) relabelled_.insert(role->replica);
    label_stuck_ = label_stuck_ || (!result.done() && role->effect == SetRole::Effect::kLoses);
    return;
  }
  if (result.done()) return;
  metadata_failed_ = metadata_failed_ || isMetadataChange(action);
  if (const auto* replacement = std::get_if<ReplaceVolumes>(&action.step)) {
    replacing_ = replacement->replica;
  } else if (!isCreation(action)) {
    failed_ = failed_ || result.end != End::kRejected;
  }
}

}  // namespace stowage::statefulgroup
