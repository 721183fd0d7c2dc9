// Replaces the process's logger, for programs whose standard error is read by a person.
#pragma once

#include "base/log.h"

namespace stowage::base {

// From now on log() is `logger`, which lives until the process ends. Call it before threads start.
void redirectLog(Logger& logger);

}  // namespace stowage::base
