// Adds the user's connection flags to the kubectl commands in messages from the scheduler, the
// operator and the agents. These programs do not know the flags, and send plain text, so the
// functions have to search for the commands. For the plugin's own messages, use shell::Command
// instead.
#pragma once

#include <string>
#include <string_view>

namespace stowage::kubectl {

// Adds the connection flags from shell::Terminal to each command, and prevents line wrapping in it.
std::string fromCluster(std::string_view message);
// Applies fromCluster() to each string of a JSON document.
std::string jsonFromCluster(std::string_view json);

bool containsCommand(std::string_view message);

}  // namespace stowage::kubectl
