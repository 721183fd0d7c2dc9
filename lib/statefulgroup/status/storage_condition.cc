#include "statefulgroup/status/storage_condition.h"

#include "statefulgroup/plan/claim_progress.h"

namespace stowage::statefulgroup {

Finding storageResizing(const StatusInput& input) {
  const kubeapi::StatefulGroup& group = *input.view.observed.group;
  if (!input.claim_refusal.empty())
    return {"False", std::string(kClaimsRefused), input.claim_refusal};
  for (const ShardView& shard : input.view.shards) {
    for (const Member& member : shard.members) {
      for (const ObservedClaim& observed : member.claims) {
        if (!observed.claim) continue;
        const auto* wanted = claimTemplate(group.spec, observed.claim_template);
        if (wanted != nullptr && hasFailed(*observed.claim, *wanted))
          return {"False", "Infeasible",
                  "the volume of claim " + observed.name +
                      " cannot get the requested size or attributes class"};
        if (!isChanging(*observed.claim)) continue;
        const bool file_system = kubeapi::findCondition(observed.claim->conditions,
                                                        "FileSystemResizePending") != nullptr;
        return {"True", file_system ? "FileSystemResizePending" : "Resizing",
                "claim " + observed.name};
      }
    }
  }
  // The refusal stays until no claim has to change, also while no change is tried.
  const kubeapi::Condition* before =
      kubeapi::findCondition(group.status.conditions, "StorageResizing");
  if (before != nullptr && claimsWereRefused(group) &&
      anyClaimNeedsChange(input.view.shards, group.spec))
    return {"False", std::string(kClaimsRefused), before->message};
  return {"False", "Idle", ""};
}

}  // namespace stowage::statefulgroup
