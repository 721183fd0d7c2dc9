// Who owns an object that a group has or needs. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "kubeapi/stowage/stateful_group.h"

namespace stowage::statefulgroup {

// The controller among the owners; nullptr: there is none.
const kubeapi::OwnerReference* controllerOf(const kubeapi::ObjectMeta& meta);
// The group with that very uid is the controller.
bool isOwnedBy(const kubeapi::ObjectMeta& meta, const kubeapi::StatefulGroup& group);
// The operator made it for a group of that name, and it has no owner: kubectl delete
// --cascade=orphan left it.
bool isOrphanOf(const kubeapi::ObjectMeta& meta, const kubeapi::StatefulGroup& group);

// "Kind/name" of the controller; empty: the object has none.
std::string ownerText(const kubeapi::ObjectMeta& meta);
// For events and the status: an object that the group needs exists, and is not the group's.
std::string conflictText(std::string_view kind, std::string_view name, std::string_view owner);

}  // namespace stowage::statefulgroup
