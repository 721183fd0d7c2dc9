// `stowage-agent serve`: the sidecar that answers the operator.
#pragma once

#include "cmd/agent/options.h"

namespace stowage::agent {

// Runs until a signal, and returns the exit code. The process must have no other thread yet.
int serve(const Options& options);

}  // namespace stowage::agent
