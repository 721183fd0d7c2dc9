// Pure functions that compare claims with their template, and track the progress of volume changes.
// Source: core/v1 types.go (v0.36.3), PersistentVolumeClaimStatus.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

// A bound claim requests less than its template says, or another attributes class.
bool needsChange(const kubeapi::PersistentVolumeClaim& claim,
                 const kubeapi::group::ClaimTemplate& wanted);
// Returns whether the volume is still being changed to match the claim.
bool isChanging(const kubeapi::PersistentVolumeClaim& claim);
// Returns whether the storage driver has reported the claim's request as infeasible.
bool isRefused(const kubeapi::PersistentVolumeClaim& claim);
// Like isRefused(), but false if the template has since been reverted.
bool hasFailed(const kubeapi::PersistentVolumeClaim& claim,
               const kubeapi::group::ClaimTemplate& wanted);
// The claim requests more than its template says, its volume has not got it, and the claim may
// request less: the API server accepts a size that is not below the volume's. Source:
// ValidatePersistentVolumeClaimUpdate, pkg/apis/core/validation, v1.36.3.
bool canLowerRequest(const kubeapi::PersistentVolumeClaim& claim,
                     const kubeapi::group::ClaimTemplate& wanted);
// Returns whether needsChange() is true for any claim of any member.
bool anyClaimNeedsChange(const std::vector<ShardView>& shards, const kubeapi::group::Spec& spec);

// The reason of condition StorageResizing when the API server refuses changes of claims, for
// example because their class does not allow expansion. They are tried again and hold up nothing
// else.
inline constexpr std::string_view kClaimsRefused = "NotSupported";
bool claimsWereRefused(const kubeapi::StatefulGroup& group);

// Returns how much longer the kubelet may take to expand a mounted file system. Zero means that the
// member needs a new pod, and nullopt that no expansion is pending. Where online expansion is
// supported, it takes only moments.
std::optional<base::Duration> untilRestart(const Member& member, const kubeapi::group::Spec& spec,
                                           WallTime now);

}  // namespace stowage::statefulgroup
