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

// The API server has said neither what the object is, nor that it does not exist.
inline bool readFailed(const Answer& answer) {
  return !answer.ok() && answer.code != base::Code::kNotFound;
}

// The object of an answer; nullptr: the answer has none, or one that cannot be read.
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

// The caches show the object as the group's.
inline bool isLabelled(const kubeapi::ObjectMeta& meta, const kubeapi::StatefulGroup& group) {
  const Symbol* name = meta.labels.find(kGroupLabel);
  const Symbol* uid = meta.labels.find(kGroupUidLabel);
  return name != nullptr && uid != nullptr && *name == group.meta.name && *uid == group.meta.uid;
}

}  // namespace stowage::statefulgroup
