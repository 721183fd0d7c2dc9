// Who owns an object that a group has or needs. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "kubeapi/stowage/stateful_group.h"

namespace stowage::statefulgroup {

// Returns whether the object's controller has the group's UID.
bool isOwnedBy(const kubeapi::ObjectMeta& meta, const kubeapi::StatefulGroup& group);
// Returns whether `kubectl delete --cascade=orphan` of a group with this name left the object
// behind.
bool isOrphanOf(const kubeapi::ObjectMeta& meta, const kubeapi::StatefulGroup& group);

// Returns "Kind/name" of the object's controller, or an empty string.
std::string ownerText(const kubeapi::ObjectMeta& meta);
// Returns the message for an object that has a name which the group needs, but is not the group's.
std::string conflictText(std::string_view kind, std::string_view name, std::string_view owner);

}  // namespace stowage::statefulgroup
