// Controllers: the objects that create a cluster's pods, and how much of each kind is known.
// Objects are shared and never change. Not thread safe.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "kubeapi/workload_controller.h"
#include "snapshot/cluster_objects.h"

namespace stowage::snapshot {

enum class ControllerKind : std::uint8_t {
  kDeployment,
  kReplicaSet,
  kReplicationController,
  kStatefulSet,
  kJob,
  kStatefulGroup,
};

struct ControllerResource {
  ControllerKind id;
  const char* group;
  const char* version;
  const char* plural;
  const char* kind;
};
// In the order of ControllerKind.
inline constexpr std::array<ControllerResource, 6> kControllerResources = {{
    {ControllerKind::kDeployment, "apps", "v1", "deployments", "Deployment"},
    {ControllerKind::kReplicaSet, "apps", "v1", "replicasets", "ReplicaSet"},
    {ControllerKind::kReplicationController, "", "v1", "replicationcontrollers",
     "ReplicationController"},
    {ControllerKind::kStatefulSet, "apps", "v1", "statefulsets", "StatefulSet"},
    {ControllerKind::kJob, "batch", "v1", "jobs", "Job"},
    {ControllerKind::kStatefulGroup, "stowage.dev", "v1alpha1", "statefulgroups", "StatefulGroup"},
}};

// Returns null for other kinds. The API group matters, because OpenKruise also has a StatefulSet,
// and Volcano a Job.
inline const ControllerResource* controllerResourceOf(std::string_view api_version,
                                                      std::string_view kind) {
  const std::string_view group = api_version.substr(0, api_version.find('/'));
  for (const ControllerResource& each : kControllerResources) {
    if (kind == each.kind && (group == each.group || group.find('.') == std::string_view::npos))
      return &each;
  }
  return nullptr;
}
inline const ControllerResource* controllerResourceOf(const kubeapi::OwnerReference& owner) {
  return controllerResourceOf(owner.api_version.view(), owner.kind.view());
}

class Controllers {
 public:
  enum class Coverage : std::uint8_t {
    kPartial,   // as in files: an absent object may exist
    kComplete,  // listed on the API server
    kRefused,   // the scheduler lacks the permission
  };
  struct OfKind {
    Coverage coverage = Coverage::kPartial;
    ObjectList<kubeapi::WorkloadController> objects;
  };

  OfKind& of(ControllerKind kind) { return kinds_[static_cast<std::size_t>(kind)]; }
  [[nodiscard]] const OfKind& of(ControllerKind kind) const {
    return kinds_[static_cast<std::size_t>(kind)];
  }

 private:
  std::array<OfKind, kControllerResources.size()> kinds_;
};

}  // namespace stowage::snapshot
