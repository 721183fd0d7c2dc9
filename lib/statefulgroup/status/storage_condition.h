// Computes the condition StorageResizing. This is a pure function.
#pragma once

#include "statefulgroup/status/group_conditions.h"

namespace stowage::statefulgroup {

Finding storageResizing(const StatusInput& input);

}  // namespace stowage::statefulgroup
