// The command line of the verbs that show or manage one StatefulGroup. verbs.h implements them.
#pragma once

#include <string>

#include "cmd/kubectl-stowage/command.h"
#include "cmd/kubectl-stowage/group/options.h"

namespace stowage::kubectl {

class GroupCommand final : public Command {
 public:
  GroupCommand(Verb verb, CommandText text) : text_(text) { options_.verb = verb; }

  [[nodiscard]] CommandText text() const override { return text_; }
  void addFlags(CLI::App& app) override;
  // Accepts both NAME and TYPE/NAME, as kubectl does.
  std::string validate(const Connection&) override;
  int run(Session& session) override;

  [[nodiscard]] const Options& options() const { return options_; }

 private:
  const CommandText text_;
  Options options_;
};

}  // namespace stowage::kubectl
