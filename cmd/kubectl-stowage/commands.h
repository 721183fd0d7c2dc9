// Parses the plugin's command line into one of the verbs of commands.def. Parsing never prints and
// never exits.
#pragma once

#include <memory>
#include <variant>

#include "cmd/kubectl-stowage/command.h"
#include "program/command_line.h"

namespace stowage::kubectl {

inline constexpr const char* kProgram = "kubectl stowage";

struct ParsedCommand {
  Connection connection;
  std::unique_ptr<Command> command;
};

std::variant<ParsedCommand, program::EarlyExit> parseCommand(int argc, const char* const* argv);

#define STOWAGE_COMMAND(function) std::unique_ptr<Command> function();
#include "cmd/kubectl-stowage/commands.def"
#undef STOWAGE_COMMAND

}  // namespace stowage::kubectl
