// Decides whether a member's pod may be replaced now. The PodDisruptionBudget makes the final
// decision at the eviction. This check comes earlier, covers more cases and gives clearer reasons.
// The functions are pure.
#pragma once

#include <string>
#include <vector>

#include "statefulgroup/observed.h"

namespace stowage::kubectl {

struct Replacement {
  std::string refusal;               // It is empty if the pod may be replaced.
  std::vector<std::string> remarks;  // Side effects that the user should know about.
  std::vector<kubeapi::PersistentVolumeClaimPtr> claims;  // The claims to delete.
};

// With `deletes_claims`, `observed` must have the group's claims.
Replacement judgeReplacement(const statefulgroup::Observed& observed, const kubeapi::MemberPod& pod,
                             base::WallTime now, bool deletes_claims = false);

// Returns the pod patch that requests a replacement from the operator. With `with_metadata`, the
// patch also sets the labels and annotations of the group's pod template, because an admission
// policy that was added after the pod's creation may reject any update without them.
std::string replacementRequest(const kubeapi::StatefulGroup& group, const kubeapi::MemberPod& pod,
                               base::WallTime now, bool with_metadata);

}  // namespace stowage::kubectl
