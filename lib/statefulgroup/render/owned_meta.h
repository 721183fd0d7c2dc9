// Pure functions for the metadata and selectors that all objects of a group share. Private to
// lib/statefulgroup.
#pragma once

#include <string>

#include "kubeapi/meta.h"
#include "statefulgroup/json_value.h"

namespace stowage::statefulgroup {

// With kController, the group controls the object and its deletion waits for it. With kDependent,
// the object is only garbage collected after the group.
enum class Ownership { kController, kDependent };
Json ownerReference(const kubeapi::ObjectMeta& group, Ownership ownership);

// Returns metadata with the namespace, the name and the group's labels, but without an owner.
Json ownedMeta(const kubeapi::ObjectMeta& group, const std::string& name);

// The labels that select the members of a shard.
Json shardSelector(const kubeapi::ObjectMeta& group, int shard);

// Removes the keys that are reserved for the operator from a user's labels or annotations.
Json withoutReserved(Json user);

}  // namespace stowage::statefulgroup
