// `stowage-agent serve` runs as a sidecar and serves the operator's hook calls.
#pragma once

#include "cmd/agent/options.h"

namespace stowage::agent {

// Runs until a signal arrives, and returns the exit code. Call it before starting any other thread.
int serve(const Options& options);

}  // namespace stowage::agent
