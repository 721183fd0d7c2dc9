// Writes the helm command that gives values to a release of Stowage. A pure function.
#pragma once

#include <string>
#include <vector>

#include "check/check_input.h"
#include "shell/command.h"

namespace stowage::check {

struct HelmCommand {
  std::string instruction;   // What the user must do with the command, or instead of it.
  shell::Command line = {};  // It is empty if Helm could change the wrong thing.
};

// `installed` is null for a new installation. Each value has the form NAME=VALUE.
// `overrides_context` says that the user's flags replace parts of the kubeconfig's context.
HelmCommand helmCommandFor(const InstalledProgram* installed, const CheckInput& input,
                           const std::vector<std::string>& values, bool overrides_context);

}  // namespace stowage::check
