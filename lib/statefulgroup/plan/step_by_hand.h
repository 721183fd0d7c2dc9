// Advises on the steps that only a person can take for an unavailable member, which is to confirm
// that its node or volume is lost.
#pragma once

#include <string>

#include "statefulgroup/plan/member.h"

namespace stowage::statefulgroup {

// Returns a suffix for a message, such as "; if the node is off: kubectl taint ...", or an empty
// string.
std::string manualRecoveryHint(const Member& member, const kubeapi::StatefulGroup& group);

}  // namespace stowage::statefulgroup
