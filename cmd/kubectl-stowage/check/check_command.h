// The verb `check`. It reads the cluster, and prints the findings of lib/check.
#pragma once

#include "cmd/kubectl-stowage/cluster_input.h"
#include "cmd/kubectl-stowage/command.h"

namespace stowage::kubectl {

class CheckCommand final : public Command {
 public:
  [[nodiscard]] CommandText text() const override;
  void addFlags(CLI::App& app) override;
  // Returns 0 if nothing is wrong, 1 if something is, and 2 if the check could not run.
  int run(Session& session) override;

 private:
  ClusterInput input_;
  bool json_ = false;
};

}  // namespace stowage::kubectl
