// CheckCommand: `check`: what is wrong with the schedulers of a cluster, and what to do next.
#pragma once

#include "cmd/kubectl-stowage/cluster_input.h"
#include "cmd/kubectl-stowage/command.h"

namespace stowage::kubectl {

class CheckCommand final : public Command {
 public:
  [[nodiscard]] CommandText text() const override;
  void addFlags(CLI::App& app) override;
  // 0: nothing is wrong. 1: something is. 2: there is no answer.
  int run(Session& session) override;

 private:
  ClusterInput input_;
  bool json_ = false;
};

}  // namespace stowage::kubectl
