// ClusterInput: where verbs that ask about a whole cluster take it from: the files that --from
// names, or the cluster of the kubeconfig, which is only read. Belongs to one thread.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cmd/kubectl-stowage/command.h"
#include "simulation/progress.h"
#include "simulation/snapshot.h"

namespace stowage::kubectl {

class ClusterInput {
 public:
  // Adds --from.
  void addFlags(CLI::App& app);
  // Adds --config, for verbs that place pods.
  void addConfigFlag(CLI::App& app);
  [[nodiscard]] bool hasConfig() const { return !config_.empty(); }
  [[nodiscard]] bool fromFiles() const { return !paths_.empty(); }

  // `session` is used only without files. An error says what is missing or wrong.
  base::Result<simulation::Snapshot> load(Session& session);
  // What the answer may lack, a line each, after load(): objects that cannot be read, resources
  // that the API server refuses.
  [[nodiscard]] const std::vector<std::string>& remarks() const { return remarks_; }
  // Which of ResourceQuota and LimitRange the namespace is known to have, after load().
  std::vector<std::string> admissionKindsOf(const std::string& ns, Session& session) const;

 private:
  base::Result<simulation::Snapshot> readObjects(Session& session);
  base::Status readFiles(simulation::Snapshot& snapshot);

  std::vector<std::string> paths_;
  std::string config_;
  std::vector<std::string> remarks_;
  std::set<std::pair<std::string, std::string>> admission_;  // in the files: namespace and kind
};

// Lists everything that scheduling reads. Pods, nodes and namespaces are needed; of other resources
// that are refused, `remarks` gets a line each.
base::Result<simulation::Snapshot> readCluster(k8sclient::ApiClient& api, base::Clock& clock,
                                               std::vector<std::string>& remarks,
                                               const simulation::Progress& progress = {});

}  // namespace stowage::kubectl
