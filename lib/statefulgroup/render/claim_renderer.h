// Renders PersistentVolumeClaims: one for each claim template and member, by the present template.
// A claim can be expanded without its pod. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/names.h"
#include "statefulgroup/render/rendered_object.h"

namespace stowage::statefulgroup {

// For creation. With whenDeleted Delete the group is an owner from the start, so that a group which
// is deleted right afterwards leaves no claim. It is not the controller, and its deletion does not
// wait for the claim.
RenderedObject renderClaim(const kubeapi::StatefulGroup& group, const Names& names,
                           const kubeapi::group::ClaimTemplate& from, Replica replica);

// The merge patch that gives an existing claim the labels and annotations of its template, and
// removes those that it had from an earlier one. nullopt: the template has not changed since the
// last patch. What other clients write in between stays.
std::optional<std::string> claimMetadataPatch(const kubeapi::group::ClaimTemplate& from,
                                              const kubeapi::ObjectMeta& claim);

// The merge patch that makes the group an owner of an existing claim, or removes it from the
// owners, by whenDeleted. It has the uid and resourceVersion of the claim as preconditions. Other
// owners stay. nullopt: nothing to do, also when the claim cannot be read.
std::optional<std::string> claimOwnerPatch(const kubeapi::StatefulGroup& group,
                                           std::string_view live_claim);

}  // namespace stowage::statefulgroup
