#include "statefulgroup/render/claim_renderer.h"

#include "statefulgroup/json_value.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/render/owned_meta.h"
#include "statefulgroup/revision.h"

namespace stowage::statefulgroup {

namespace {

bool isOwned(const kubeapi::StatefulGroup& group) {
  return group.spec.claim_retention.when_deleted == kubeapi::group::Retention::kDelete;
}

}  // namespace

RenderedObject renderClaim(const kubeapi::StatefulGroup& group, const Names& names,
                           const kubeapi::group::ClaimTemplate& from, Replica replica) {
  const std::string name = names.claim(from.name.view(), replica);
  Json metadata = ownedMeta(group.meta, name);
  Json labels = withoutReserved(toJson(from.labels));
  labels.update(metadata["labels"]);
  labels[std::string(kShardLabel)] = std::to_string(replica.shard);
  labels[std::string(kOrdinalLabel)] = std::to_string(replica.ordinal);
  metadata["labels"] = std::move(labels);
  if (Json annotations = withoutReserved(toJson(from.annotations)); !annotations.empty()) {
    metadata["annotations"] = std::move(annotations);
  }
  if (isOwned(group)) {
    metadata["ownerReferences"] = Json::array({ownerReference(group.meta, Ownership::kDependent)});
  }
  const auto spec = parseJson(from.spec.text);
  const Json claim = {{"apiVersion", "v1"},
                      {"kind", "PersistentVolumeClaim"},
                      {"metadata", std::move(metadata)},
                      {"spec", spec ? *spec : Json::object()}};
  return {name, toText(claim)};
}

std::optional<std::string> claimMetadataPatch(const kubeapi::group::ClaimTemplate& from,
                                              const kubeapi::ObjectMeta& claim) {
  const Symbol* record = claim.annotations.find(kTemplateMetadataAnnotation);
  Json wanted = {{"labels", withoutReserved(toJson(from.labels))},
                 {"annotations", withoutReserved(toJson(from.annotations))}};
  if (!wanted["labels"].empty()) wanted["labels"].erase(std::string(kManagedByLabel));
  const bool none = wanted["labels"].empty() && wanted["annotations"].empty();
  // Values can be long, so the annotation stores their hashes.
  Json hashed = wanted;
  for (Json& entries : hashed) {
    for (Json& value : entries) value = revisionHash(toText(value), 0);
  }
  const std::string text = toText(hashed);
  if (record == nullptr ? none : record->view() == text) return std::nullopt;
  const Json before = record == nullptr ? Json() : parseJson(record->view()).value_or(Json());
  Json metadata;
  for (const char* kind : {"labels", "annotations"}) {
    Json& changes = metadata[kind] = Json::object();
    // Any user may have written the record.
    if (const Json* old = memberOf(before, kind); old != nullptr && old->is_object()) {
      const Json users = withoutReserved(*old);
      for (const auto& entry : users.items()) changes[entry.key()] = nullptr;
    }
    if (!wanted[kind].empty()) changes.update(wanted[kind]);
  }
  metadata["annotations"][std::string(kTemplateMetadataAnnotation)] = none ? Json() : Json(text);
  return toText({{"metadata", std::move(metadata)}});
}

std::optional<std::string> claimOwnerPatch(const kubeapi::StatefulGroup& group,
                                           std::string_view live_claim) {
  const auto claim = parseJson(live_claim);
  const Json* metadata = claim ? memberOf(*claim, "metadata") : nullptr;
  if (metadata == nullptr || !metadata->is_object()) return std::nullopt;
  const Json* owners = memberOf(*metadata, "ownerReferences");
  Json wanted = Json::array();
  bool owned = false;
  if (owners != nullptr && owners->is_array()) {
    for (const Json& owner : *owners) {
      const bool ours = textOf(owner, "uid") == group.meta.uid.view();
      owned |= ours;
      if (!ours) wanted.push_back(owner);
    }
  }
  if (owned == isOwned(group)) return std::nullopt;
  if (!owned) wanted.push_back(ownerReference(group.meta, Ownership::kDependent));
  return toText({{"metadata",
                  {{"uid", textOf(*metadata, "uid")},
                   {"resourceVersion", textOf(*metadata, "resourceVersion")},
                   {"ownerReferences", std::move(wanted)}}}});
}

}  // namespace stowage::statefulgroup
