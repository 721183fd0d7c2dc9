// Finds the claims of a shard that may hold restored data. Members need to know them, so that they
// do not start an empty database while such a volume is still being provisioned.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "statefulgroup/reconcile/group_context.h"

namespace stowage::statefulgroup {

// Returns whether something other than this group created the claim.
bool predatesGroup(const kubeapi::PersistentVolumeClaim& claim,
                   const kubeapi::StatefulGroup& group);

// Returns the value of kOlderClaimsAnnotation, or the answer to a read that failed.
tl::expected<std::string, Answer> ordinalsOfOlderClaims(const GroupContext& context, int shard);

}  // namespace stowage::statefulgroup
