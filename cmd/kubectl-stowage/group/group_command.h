// GroupCommand: the verbs that show or manage one StatefulGroup. Their work is in verbs.h.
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
  // The name as kubectl takes it: NAME or TYPE/NAME.
  std::string settle() override;
  int run(Session& session) override;

  [[nodiscard]] const Options& options() const { return options_; }

 private:
  const CommandText text_;
  Options options_;
};

}  // namespace stowage::kubectl
