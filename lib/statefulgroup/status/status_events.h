// Derives events from a change of the status. `before` is the last written status, so each
// transition gives one event.
#pragma once

#include <vector>

#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/ports.h"

namespace stowage::statefulgroup {

std::vector<GroupEvent> statusEvents(const kubeapi::group::Status& before,
                                     const kubeapi::group::Status& after);

}  // namespace stowage::statefulgroup
