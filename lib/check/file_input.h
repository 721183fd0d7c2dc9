// Derives from saved files what `check` otherwise asks the API server. A pure function.
#pragma once

#include "check/check_input.h"

namespace stowage::check {

// CheckInput::unread says what files cannot show.
CheckInput inputFromFiles(const snapshot::Snapshot& snapshot);

}  // namespace stowage::check
