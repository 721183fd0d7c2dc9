#include "statefulgroup/plan/ownership.h"

#include <fmt/format.h>

#include <algorithm>

#include "kubeapi/owners.h"
#include "statefulgroup/labels.h"

namespace stowage::statefulgroup {

bool isOwnedBy(const kubeapi::ObjectMeta& meta, const kubeapi::StatefulGroup& group) {
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(meta);
  return owner != nullptr && owner->uid == group.meta.uid;
}

bool isOrphanOf(const kubeapi::ObjectMeta& meta, const kubeapi::StatefulGroup& group) {
  const auto label = [&](std::string_view key) { return valueAt(meta.labels, key).view(); };
  // The pod of a migrated group may have the managed-by label of its template instead.
  const bool is_managed = label(kManagedByLabel) == kManagedBy || !label(kPodNameLabel).empty();
  return meta.owners.empty() && !meta.deletion_time && is_managed &&
         label(kGroupLabel) == group.meta.name.view() && !label(kGroupUidLabel).empty();
}

std::string ownerText(const kubeapi::ObjectMeta& meta) {
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(meta);
  return owner == nullptr ? std::string() : owner->kind.str() + "/" + owner->name.str();
}

std::string conflictText(std::string_view kind, std::string_view name, std::string_view owner) {
  if (owner.empty()) return fmt::format("{} {} already exists and has no owner", kind, name);
  return fmt::format("{} {} already exists and belongs to {}", kind, name, owner);
}

}  // namespace stowage::statefulgroup
