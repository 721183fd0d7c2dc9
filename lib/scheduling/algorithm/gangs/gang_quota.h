// Whether the ResourceQuotas of its namespace admit the pods of a gang that are still to come.
// Pure.
#pragma once

#include <string>

#include "scheduling/algorithm/gangs/gang_amounts.h"

namespace stowage::scheduling {

// The amounts in this file have requests under the name of the resource, and limits as
// "limits.cpu".
Amounts quotaUseOf(const kubeapi::Pod& pod);

// What minResources and the minimum of pods ("pods") exceed the members that exist by.
Amounts stillToCome(const Gang& gang);

// Names the quota that has no room for `wanted` beside what is `promised` to other gangs. Empty:
// all have.
std::string whyOverQuota(const GangTable& table, const Symbol& ns, const Amounts& wanted,
                         const Amounts& promised = {});

}  // namespace stowage::scheduling
