#include "statefulgroup/plan/claim_progress.h"

#include <algorithm>

namespace stowage::statefulgroup {

using kubeapi::Condition;
using kubeapi::PersistentVolumeClaim;
using kubeapi::group::ClaimTemplate;
using kubeapi::group::ExpansionPolicy;
using kubeapi::group::Spec;
using kubeapi::group::UpdateType;

namespace {

// A node checks its mounted volumes about once a minute (reconciler and populator of
// pkg/kubelet/volumemanager, v1.36.3).
constexpr std::chrono::seconds kFileSystemResizeTimeout(120);

bool isBound(const PersistentVolumeClaim& claim) { return claim.phase == "Bound"; }

}  // namespace

bool needsChange(const PersistentVolumeClaim& claim, const ClaimTemplate& wanted) {
  return isBound(claim) &&
         (claim.request < wanted.storage ||
          (!wanted.attributes_class.empty() && claim.attributes_class != wanted.attributes_class));
}

bool isRefused(const PersistentVolumeClaim& claim) {
  return claim.resize_status.view().ends_with("Infeasible") || claim.modify_status == "Infeasible";
}

bool hasFailed(const PersistentVolumeClaim& claim, const ClaimTemplate& wanted) {
  const bool big_enough = claim.capacity && *claim.capacity >= wanted.storage;
  return isRefused(claim) && !(big_enough && claim.modify_status != "Infeasible");
}

bool canLowerRequest(const PersistentVolumeClaim& claim, const ClaimTemplate& wanted) {
  return isBound(claim) && claim.resize_status.view().ends_with("Infeasible") &&
         wanted.storage < claim.request && claim.capacity && *claim.capacity < wanted.storage;
}

bool isChanging(const PersistentVolumeClaim& claim) {
  if (!isBound(claim) || isRefused(claim)) return false;
  const bool grows = claim.capacity && *claim.capacity < claim.request;
  const bool modified =
      !claim.attributes_class.empty() && claim.current_attributes_class != claim.attributes_class;
  return grows || modified;
}

bool anyClaimNeedsChange(const std::vector<ShardView>& shards, const Spec& spec) {
  for (const ShardView& shard : shards) {
    for (const Member& member : shard.members) {
      for (const ObservedClaim& observed : member.claims) {
        const ClaimTemplate* wanted = claimTemplate(spec, observed.claim_template);
        if (observed.claim && wanted != nullptr && needsChange(*observed.claim, *wanted))
          return true;
      }
    }
  }
  return false;
}

bool claimsWereRefused(const kubeapi::StatefulGroup& group) {
  const Condition* condition = kubeapi::findCondition(group.status.conditions, "StorageResizing");
  return condition != nullptr && condition->reason == kClaimsRefused &&
         condition->observed_generation == group.meta.generation;
}

std::optional<base::Duration> untilRestart(const Member& member, const Spec& spec, WallTime now) {
  if (!member.wanted || !member.hasPod() || spec.expansion_policy != ExpansionPolicy::kOnline ||
      spec.update_strategy.type == UpdateType::kOnDelete)
    return std::nullopt;
  for (const ObservedClaim& observed : member.claims) {
    if (!observed.claim || !isChanging(*observed.claim)) continue;
    const Condition* pending =
        kubeapi::findCondition(observed.claim->conditions, "FileSystemResizePending");
    if (pending == nullptr || pending->status != "True" || !pending->last_transition_time) continue;
    // A later pod has mounted the volume at its new size, or is about to.
    const auto& made = member.pod->meta.creation_time;
    if (!made || *made >= *pending->last_transition_time) continue;
    return std::max<base::Duration>(*pending->last_transition_time + kFileSystemResizeTimeout - now,
                                    base::Duration::zero());
  }
  return std::nullopt;
}

}  // namespace stowage::statefulgroup
