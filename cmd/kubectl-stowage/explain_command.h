// ExplainCommand: `explain POD`: why a pod is pending, or why it is on its node, and what would
// help.
#pragma once

#include <string>

#include "cmd/kubectl-stowage/cluster_input.h"
#include "cmd/kubectl-stowage/command.h"
#include "cmd/kubectl-stowage/scheduler_endpoint.h"

namespace stowage::kubectl {

class ExplainCommand final : public Command {
 public:
  [[nodiscard]] CommandText text() const override;
  void addFlags(CLI::App& app) override;
  std::string settle() override;
  // 0: the pod has a node, or one takes it. 1: none takes it. 2: there is no answer.
  int run(Session& session) override;

 private:
  base::Result<explain::Explanation> explainInMemory(Session& session);

  ClusterInput input_;
  SchedulerEndpoint scheduler_;
  std::string pod_;
  bool as_kube_ = false;  // by kube-scheduler's rules, whatever the pod's scheduler is
  bool json_ = false;
};

}  // namespace stowage::kubectl
