// reprieveVictims() spares unnecessary victims of a gang's preemption. Members choose their victims
// one after another, so a later victim, such as a whole gang, can make an earlier one unnecessary.
// It leaves the cache unchanged.
#pragma once

#include "scheduling/algorithm/gangs/member_trial.h"

namespace stowage::scheduling {

// Removes a victim from `found` if `needed` members still fit while it keeps running. The most
// important victims are tried first. Members may be assigned to other nodes.
void reprieveVictims(ClusterView view, ProfileRunner& profile, std::size_t needed,
                     const GangAttempt& gang, MemberTrial& found);

}  // namespace stowage::scheduling
