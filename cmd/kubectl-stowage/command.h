// A Command implements one verb (subcommand) of the plugin, including its help and its flags. To
// add a verb, define a function that creates it, and list that function in commands.def.
#pragma once

#include <CLI/CLI.hpp>
#include <memory>
#include <string>

#include "cmd/kubectl-stowage/session.h"

namespace stowage::kubectl {

struct CommandText {
  const char* name;     // The verb as the user types it.
  const char* summary;  // It is shown in the list of verbs.
  const char* details;  // It is shown below the flags in the verb's own --help.
};

class Command {
 public:
  virtual ~Command() = default;

  [[nodiscard]] virtual CommandText text() const = 0;
  // Adds the verb's arguments and flags, which write into this object.
  virtual void addFlags(CLI::App& app) = 0;
  // If this is false, kubectl's global flags have no effect, and the verb's --help omits them.
  [[nodiscard]] virtual bool usesCluster() const { return true; }
  // Checks and normalises the parsed arguments. Returns what is wrong and what to type instead, or
  // an empty string.
  virtual std::string validate(const Connection&) { return {}; }
  // Runs the verb and prints its result. Returns the exit code: 0 for success, 1 for a failure or a
  // refusal, and 2 for a wrong command line or configuration.
  virtual int run(Session& session) = 0;
};

}  // namespace stowage::kubectl
