// The claims of one member. Their names alone prove nothing: a StatefulSet or another group may use
// the same ones. Every function therefore asks the API server before a claim changes hands or is
// deleted.
#pragma once

#include <string>

#include "kubeapi/storage.h"
#include "statefulgroup/reconcile/actions/action_context.h"

namespace stowage::statefulgroup {

// Succeeds when all of the member's claims exist and belong to it, including those of an earlier
// pod.
ActionResult createClaims(const ActionContext& context, Replica replica);
ActionResult createClaim(const ActionContext& context, const kubeapi::group::ClaimTemplate& wanted,
                         Replica replica);
// Checks that the member may use an existing claim, and adopts the claim if necessary.
ActionResult reuseClaim(const ActionContext& context, const std::string& name, Replica replica);

// Succeeds if the claim has the group's labels. An earlier group's claim is adopted first.
ActionResult checkClaimIsOurs(const ActionContext& context,
                              const kubeapi::PersistentVolumeClaim& claim, Replica replica);
// Like checkClaimIsOurs(), and also requires that no StatefulSet would use the claim.
ActionResult checkClaimDeletable(const ActionContext& context,
                                 const kubeapi::PersistentVolumeClaim& claim, Replica replica);

// The claim is marked as that of a member that has left its shard.
bool isOfFormerMember(const kubeapi::PersistentVolumeClaim& claim);
// Marks the claims of a member that has left. No agent has to be asked about it again.
ActionResult markClaimsLeft(const ActionContext& context, Replica replica);

}  // namespace stowage::statefulgroup
