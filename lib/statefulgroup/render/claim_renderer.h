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

// Renders a new claim. With `whenDeleted: Delete` the group owns it from the start, so that
// deleting the group right away leaves no claim behind. The group is not its controller, and does
// not wait for its deletion.
RenderedObject renderClaim(const kubeapi::StatefulGroup& group, const Names& names,
                           const kubeapi::group::ClaimTemplate& from, Replica replica);

// Returns a merge patch that applies the template's labels and annotations, and removes those of an
// earlier template. Returns nullopt if the template is unchanged since the last patch, so that
// other clients' changes are kept.
std::optional<std::string> claimMetadataPatch(const kubeapi::group::ClaimTemplate& from,
                                              const kubeapi::ObjectMeta& claim);

// Returns a merge patch that adds or removes the group as an owner, according to whenDeleted. It
// keeps other owners, and has the claim's UID and resourceVersion as preconditions. Returns nullopt
// if nothing needs to change or the claim is invalid.
std::optional<std::string> claimOwnerPatch(const kubeapi::StatefulGroup& group,
                                           std::string_view live_claim);

}  // namespace stowage::statefulgroup
