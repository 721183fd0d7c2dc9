// CheckReader: asks the API server what `check` needs beside the objects that scheduling reads: the
// programs of Stowage, their Leases and permissions, versions, routing, and events. What the user
// may not read is left out and named. Blocks its caller; belongs to one thread. Ownership: the
// client outlives it.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "cmd/kubectl-stowage/check/check.h"
#include "k8sclient/rest/api_client.h"

namespace stowage::kubectl {

class CheckReader {
 public:
  explicit CheckReader(k8sclient::ApiClient& api) : api_(api) {}

  CheckInput read(base::WallTime now, const snapshot::ClusterObjects& objects = {});

 private:
  // Empty: it could not be read, which is then in `input_`.
  std::string get(const std::string& path, const std::string& what, k8sclient::Query query = {});
  void readVersion();
  void readPrograms();
  void readLease(InstalledProgram& program);
  void readPermissions(InstalledProgram& program, const nlohmann::json& deployment);
  void readDefinition();
  void readRouting();
  PolicyEffect effectOfPolicy(const char* name);
  void readEvents();
  void readFullNodeSigns();
  // read_pod_movers.cc
  void readKarpenter(const snapshot::ClusterObjects& objects);
  void readClusterAutoscaler(const snapshot::ClusterObjects& objects);
  void readDescheduler(const snapshot::ClusterObjects& objects);
  // read_webhook.cc
  void readWebhook(const snapshot::ClusterObjects& objects);

  k8sclient::ApiClient& api_;
  CheckInput input_;
};

}  // namespace stowage::kubectl
