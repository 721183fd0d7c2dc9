// `stowage-agent pre-stop`: keeps the container of a leader running until the operator has moved
// the role (docs/guides/agent.md). It runs in the database's container, and asks the pod's agent.
#pragma once

#include "cmd/agent/options.h"

namespace stowage::agent {

// Returns the exit code, unless the container's own hook takes the place of this process.
int preStop(const Options& options);

}  // namespace stowage::agent
