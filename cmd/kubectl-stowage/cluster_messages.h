// The scheduler, the operator and the agents write kubectl commands into their messages. They do
// not know the user's connection, and send only text, so the plugin has to search for those
// commands. Never pass the plugin's own sentences to these functions: use shell::Command for those.
#pragma once

#include <string>
#include <string_view>

namespace stowage::kubectl {

// Adds the flags of the shell::Terminal to each command, and keeps the command from being wrapped.
std::string fromCluster(std::string_view message);
// Does the same in each string of a JSON document.
std::string jsonFromCluster(std::string_view json);

bool containsCommand(std::string_view message);

}  // namespace stowage::kubectl
