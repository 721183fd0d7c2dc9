// `stowage-agent pre-stop` is the preStop hook of the database's container. If this member is the
// leader, it delays the container's termination until the operator has moved the leader role to
// another member (docs/guides/agent.md). It polls the pod's agent to follow that handover.
#pragma once

#include "cmd/agent/options.h"

namespace stowage::agent {

// Returns the exit code. If the user's original preStop hook is a command, this function replaces
// the process with that command and does not return.
int preStop(const Options& options);

}  // namespace stowage::agent
