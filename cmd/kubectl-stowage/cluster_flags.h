// Selects the connection flags to add to the commands that the plugin suggests, so that these
// commands use the same cluster as the plugin. The functions are pure.
#pragma once

#include <vector>

#include "cmd/kubectl-stowage/connection.h"
#include "shell/terminal.h"

namespace stowage::kubectl {

// Tokens, passwords, client certificates and the credentials in URLs are left out.
std::vector<shell::ClusterFlag> clusterFlagsOf(const Connection& connection);

// Returns whether the user overrides the kubeconfig's context with a flag, such as --server, that
// is not added to suggested Helm commands.
bool overridesContext(const Connection& connection);

}  // namespace stowage::kubectl
