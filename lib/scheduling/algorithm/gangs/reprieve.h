// The members of a gang choose their victims one after another. A later victim, such as a whole
// gang, can make an earlier one needless. Leaves the cache as it was.
#pragma once

#include "scheduling/algorithm/gangs/member_trial.h"

namespace stowage::scheduling {

// Takes the victims out of `found` without which `needed` members still fit, the most important
// first. Members may get other nodes.
void reprieveVictims(ClusterView view, ProfileRunner& profile, std::size_t needed,
                     const GangAttempt& gang, MemberTrial& found);

}  // namespace stowage::scheduling
