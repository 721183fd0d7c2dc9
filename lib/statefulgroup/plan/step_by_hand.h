// What only a person can do for an unavailable member: confirm that its node or its volume is lost.
// Pure.
#pragma once

#include <string>

#include "statefulgroup/plan/member.h"

namespace stowage::statefulgroup {

// "; if node n1 is off: kubectl taint ...", for the end of a message. Empty: there is no such step.
std::string stepByHand(const Member& member, const kubeapi::StatefulGroup& group);

}  // namespace stowage::statefulgroup
