// Chooses the flags that printed commands repeat, so that they act on the cluster that the user
// asked about. The functions are pure.
#pragma once

#include <vector>

#include "cmd/kubectl-stowage/connection.h"
#include "shell/terminal.h"

namespace stowage::kubectl {

// Tokens, passwords, client certificates and the credentials in URLs are left out.
std::vector<shell::ClusterFlag> clusterFlagsOf(const Connection& connection);

// Returns whether flags that Helm does not get replace parts of the kubeconfig's context.
bool overridesContext(const Connection& connection);

}  // namespace stowage::kubectl
