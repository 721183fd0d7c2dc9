// Reads what `check` needs in addition to a snapshot: Stowage's programs, their Leases and
// permissions, versions, routing and events. Reads that fail are listed in CheckInput::unread. The
// calls block, and are not thread safe. The client must outlive this object.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "check/check.h"
#include "k8sclient/rest/api_client.h"

namespace stowage::kubectl {

class CheckReader {
 public:
  explicit CheckReader(k8sclient::ApiClient& api) : api_(api) {}

  // `local_time` is used only if the API server's time cannot be read.
  check::CheckInput read(base::WallTime local_time, const snapshot::ClusterObjects& objects = {});

 private:
  // If the request fails, records that in `input_` and returns an empty string.
  std::string get(const std::string& path, const std::string& what, k8sclient::Query query = {});
  std::optional<base::WallTime> readServerTime();
  void readVersion();
  void readPrograms();
  void readLease(check::InstalledProgram& program);
  void readPermissions(check::InstalledProgram& program, const nlohmann::json& deployment);
  void readCrd();
  void readRouting();
  check::PolicyEffect effectOfPolicy(const char* name);
  void readEvents();
  void readFullNodeSigns();
  // These three are defined in read_pod_movers.cc.
  void readKarpenter(const snapshot::ClusterObjects& objects);
  void readClusterAutoscaler(const snapshot::ClusterObjects& objects);
  void readDescheduler(const snapshot::ClusterObjects& objects);
  // This is defined in read_webhook.cc.
  void readWebhook(const snapshot::ClusterObjects& objects);

  k8sclient::ApiClient& api_;
  check::CheckInput input_;
};

}  // namespace stowage::kubectl
