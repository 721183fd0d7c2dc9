// The events about a change of the status: one for each turn, since `before` is the status that was
// written last. Pure.
#pragma once

#include <vector>

#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/ports.h"

namespace stowage::statefulgroup {

std::vector<GroupEvent> statusEvents(const kubeapi::group::Status& before,
                                     const kubeapi::group::Status& after);

}  // namespace stowage::statefulgroup
