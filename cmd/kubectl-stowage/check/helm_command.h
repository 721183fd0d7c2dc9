// Writes the helm command that gives values to a release of Stowage. A pure function.
#pragma once

#include <string>
#include <vector>

#include "cmd/kubectl-stowage/check/check.h"
#include "cmd/kubectl-stowage/connection.h"

namespace stowage::kubectl {

struct HelmCommand {
  std::string instruction;  // What the user must do with the command, or instead of it.
  std::string line = {};    // It is empty if Helm could change the wrong thing.
};

// `installed` is null for a new installation. Each value has the form NAME=VALUE.
HelmCommand helmCommandFor(const InstalledProgram* installed, const std::string& plugin_version,
                           const std::vector<std::string>& values, const Connection& connection);

}  // namespace stowage::kubectl
