// Command: one verb of kubectl-stowage: what --help says of it, its flags, and what it does. A new
// verb is a file that defines a function, and the function's line in commands.def.
#pragma once

#include <CLI/CLI.hpp>
#include <memory>
#include <string>

#include "cmd/kubectl-stowage/session.h"

namespace stowage::kubectl {

struct CommandText {
  const char* name;  // as it is typed
  const char* what;  // in the list of verbs
  const char* more;  // behind its flags, when --help asks for this verb alone
};

class Command {
 public:
  virtual ~Command() = default;

  [[nodiscard]] virtual CommandText text() const = 0;
  // Adds the verb's arguments and flags, which write into this object.
  virtual void addFlags(CLI::App& app) = 0;
  // False: kubectl's global flags have no effect on it, and its --help shows none.
  [[nodiscard]] virtual bool usesCluster() const { return true; }
  // After parsing: what is wrong and what to type instead. Empty: nothing.
  virtual std::string settle() { return {}; }
  // Does it, prints the result and returns the exit code: 0 done, 1 failed or refused, 2 wrong
  // command line or configuration.
  virtual int run(Session& session) = 0;
};

}  // namespace stowage::kubectl
