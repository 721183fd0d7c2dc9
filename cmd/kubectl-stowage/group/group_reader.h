// Reads StatefulGroups and their objects from the API server, without a cache. The calls block, and
// are not thread safe. The client must outlive this object.
#pragma once

#include <string>

#include "k8sclient/rest/api_client.h"
#include "statefulgroup/observed.h"

namespace stowage::kubectl {

struct ReadGroup {
  std::string json;  // The group as the API server sent it.
  statefulgroup::Observed observed;
};

std::string groupPath(const std::string& ns, const std::string& name);
std::string claimPath(const std::string& ns, const std::string& name);

class GroupReader {
 public:
  GroupReader(k8sclient::ApiClient& api, std::string ns) : api_(api), ns_(std::move(ns)) {}

  // Reads only the StatefulGroup.
  base::Result<ReadGroup> group(const std::string& name);
  // Also reads the group's pods and revisions, and the PodDisruptionBudgets of the namespace.
  base::Result<ReadGroup> groupWithObjects(const std::string& name);
  // Adds the group's PersistentVolumeClaims.
  base::Status addClaims(statefulgroup::Observed& observed);
  base::Result<kubeapi::MemberPodPtr> pod(const std::string& name);

 private:
  k8sclient::ApiClient& api_;
  const std::string ns_;
};

// Returns the server's error, with `what` as a prefix that says which request failed.
base::Status failed(const std::string& what, const k8sclient::ApiError& error);

}  // namespace stowage::kubectl
