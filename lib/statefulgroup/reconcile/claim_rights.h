// ClaimRights: whether another owner has a right to a claim that no pod of the group uses, from the
// live state of the API server. The group has no right to a claim because of its name alone.
// Belongs to one reconcile, and lists the pods of the namespace at most once. Not thread safe.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/status.h"
#include "kubeapi/storage.h"
#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/reconcile/group_writes.h"

namespace stowage::statefulgroup {

class ClaimRights {
 public:
  // Both arguments must outlive this object.
  ClaimRights(const kubeapi::StatefulGroup& group, GroupWrites& api) : group_(group), api_(api) {}

  // Returns who else has a right to the claim, such as "StatefulSet/shop", or an empty string. That
  // can be an owner, another group whose label it has, a StatefulSet that would use it, or a pod
  // that mounts it. Fails if a request fails.
  base::Result<std::string> holderOf(const kubeapi::PersistentVolumeClaim& claim);

  // The StatefulSet whose pods would use a claim of that name, also where it is scaled to zero.
  base::Result<std::string> statefulSetOf(std::string_view claim);

 private:
  base::Result<std::string> ownerOf(const kubeapi::PersistentVolumeClaim& claim);
  base::Result<std::string> groupNamed(const base::Symbol& name);
  base::Result<std::string> podUsing(const base::Symbol& claim);
  base::Status listPods();

  const kubeapi::StatefulGroup& group_;
  GroupWrites& api_;
  // Maps each claim to an active pod of another owner that mounts it. It is filled on first use.
  std::optional<std::map<base::Symbol, std::string>> pods_;
};

}  // namespace stowage::statefulgroup
