// Loads the objects of a whole cluster, either from the files that --from names or from the API
// server. It changes nothing in the cluster, and is not thread safe.
#pragma once

#include <string>
#include <vector>

#include "cmd/kubectl-stowage/command.h"
#include "config/scheduler_config.h"
#include "snapshot/progress.h"
#include "snapshot/snapshot.h"

namespace stowage::kubectl {

class ClusterInput {
 public:
  // Adds --from.
  void addFlags(CLI::App& app);
  // Adds --config, for verbs that place pods.
  void addConfigFlag(CLI::App& app);
  [[nodiscard]] bool hasConfig() const { return !config_.empty(); }
  // It is valid after load(), and only if hasConfig().
  [[nodiscard]] const config::SchedulerConfig& config() const { return loaded_; }
  [[nodiscard]] bool fromFiles() const { return !paths_.empty(); }

  // load() then also reads the controllers of pods, and Cluster Autoscaler's status.
  void wantControllers() { with_controllers_ = true; }
  // load() then also reads the pods in phase Failed.
  void wantFailedPods() { with_failed_pods_ = true; }
  // load() then also reads the pods in the phases Succeeded and Failed.
  void wantFinishedPods() { with_succeeded_pods_ = with_failed_pods_ = true; }

  // Adds the usage of a live cluster's pods. Returns why the snapshot has none, or an empty string.
  std::string loadUsage(Session& session, snapshot::Snapshot& snapshot) const;

  // `session` is used only if no files were given. An error says what is missing or wrong.
  base::Result<snapshot::Snapshot> load(Session& session);

 private:
  base::Result<snapshot::Snapshot> readObjects(Session& session);

  std::vector<std::string> paths_;
  std::string config_;
  config::SchedulerConfig loaded_;
  bool with_controllers_ = false;
  bool with_failed_pods_ = false;
  bool with_succeeded_pods_ = false;
};

// Writes what the input lacks to standard error, a line each.
void noteMissingInput(const snapshot::Snapshot& snapshot);

// Lists everything that scheduling and admission read. It fails without pods, nodes and namespaces.
// If another resource is refused, it is listed in `own_namespace` only, and reported as missing
// input.
base::Result<snapshot::Snapshot> readCluster(k8sclient::ApiClient& api, base::Clock& clock,
                                             const std::string& own_namespace,
                                             const snapshot::Progress& progress = {});

// Lists the unfinished pods of `ns`, or of all namespaces if `ns` is empty.
base::Result<snapshot::ClusterObjects> readPods(k8sclient::ApiClient& api, const std::string& ns);

// Reads the status ConfigMap of Cluster Autoscaler. Returns null if the cluster has none.
std::shared_ptr<const snapshot::AutoscalerStatus> getAutoscalerStatus(k8sclient::ApiClient& api);

}  // namespace stowage::kubectl
