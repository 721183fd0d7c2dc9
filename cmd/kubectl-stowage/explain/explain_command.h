// The verb `explain`. It says why a pod is pending or on its node, and what would help. Without an
// argument, it lists the pending pods.
#pragma once

#include <string>

#include "cmd/kubectl-stowage/cluster_input.h"
#include "cmd/kubectl-stowage/command.h"
#include "cmd/kubectl-stowage/scheduler_endpoint.h"
#include "explain/pod_selection.h"

namespace stowage::kubectl {

class ExplainCommand final : public Command {
 public:
  [[nodiscard]] CommandText text() const override;
  void addFlags(CLI::App& app) override;
  std::string validate(const Connection&) override;
  // Returns 0 if the pod has a node or fits on one, 1 if it fits on none, and 2 after an error.
  int run(Session& session) override;

 private:
  base::Result<snapshot::Snapshot> load(Session& session);
  base::Result<explain::Explanation> explainInMemory(Session& session);
  int listPending(Session& session);

  ClusterInput input_;
  SchedulerEndpoint scheduler_;
  std::string pod_;  // The argument as it was typed. It may be empty.
  explain::PodReference reference_;
  bool all_namespaces_ = false;
  bool as_kube_ = false;  // Use kube-scheduler's default profile for every pod.
  bool json_ = false;
};

}  // namespace stowage::kubectl
