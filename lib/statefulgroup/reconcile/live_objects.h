// Reads the objects in answers of the API server, and makes small patches for them. Private to
// lib/statefulgroup/reconcile. Pure.
#pragma once

#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "kubeapi/decode.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/plan/shard_view.h"
#include "statefulgroup/ports.h"

namespace stowage::statefulgroup {

inline Preconditions preconditionsOf(const kubeapi::ObjectMeta& meta) {
  return {meta.uid, meta.resource_version};
}

inline std::string annotationPatch(std::string_view key, const nlohmann::json& value) {
  return nlohmann::json{{"metadata", {{"annotations", {{std::string(key), value}}}}}}.dump();
}

// Returns whether a read failed for another reason than NotFound.
inline bool readFailed(const Answer& answer) {
  return !answer.ok() && answer.code != base::Code::kNotFound;
}

// Returns the object in a response, or nullptr if the call failed or the body is invalid.
template <typename T>
std::shared_ptr<const T> decode(const Answer& answer) {
  if (!answer.ok()) return nullptr;
  kubeapi::Decoder<T> decoder;
  auto object = decoder.object(answer.body);
  return object ? *object : nullptr;
}

// The labels by which the caches find an object and its member.
inline nlohmann::json identityLabels(const kubeapi::StatefulGroup& group, Replica replica) {
  return {{std::string(kGroupLabel), group.meta.name.str()},
          {std::string(kGroupUidLabel), group.meta.uid.str()},
          {std::string(kShardLabel), std::to_string(replica.shard)},
          {std::string(kOrdinalLabel), std::to_string(replica.ordinal)}};
}

// Returns whether the object's labels have the group's name and UID.
inline bool isLabelled(const kubeapi::ObjectMeta& meta, const kubeapi::StatefulGroup& group) {
  const Symbol* name = meta.labels.find(kGroupLabel);
  const Symbol* uid = meta.labels.find(kGroupUidLabel);
  return name != nullptr && uid != nullptr && *name == group.meta.name && *uid == group.meta.uid;
}

}  // namespace stowage::statefulgroup
