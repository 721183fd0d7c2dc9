// Pure functions that check whether ResourceQuotas admit the pods that a gang has yet to create.
#pragma once

#include <string>

#include "scheduling/algorithm/gangs/gang_amounts.h"

namespace stowage::scheduling {

// The amounts in this file have requests under the name of the resource, and limits as
// "limits.cpu".
Amounts quotaUseOf(const kubeapi::Pod& pod);

// Returns minResources and the minimum pod count (under "pods"), minus what existing members use.
Amounts stillToCome(const Gang& gang);

// Returns a message that names a quota that cannot admit `wanted`, or "" if all can. `promised` is
// set aside for the future pods of other gangs, and counts as used.
std::string whyOverQuota(const GangTable& table, const Symbol& ns, const Amounts& wanted,
                         const Amounts& promised = {});
std::string whyOverQuota(const kubeapi::ResourceQuota& quota, const Amounts& wanted,
                         const Amounts& promised = {});

}  // namespace stowage::scheduling
