#include "statefulgroup/reconcile/claim_adoption.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "kubeapi/owners.h"
#include "statefulgroup/json_value.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/render/owned_meta.h"

namespace stowage::statefulgroup {

namespace {

Answer unreadable(const std::string& name) {
  return {base::Code::kInternal, {}, "claim " + name + " cannot be read", {}, false};
}

// The owner references of the claim, without those for which `goes` is true.
template <typename Goes>
Json ownersWithout(const Json& metadata, const Goes& goes) {
  Json left = Json::array();
  const Json* owners = memberOf(metadata, "ownerReferences");
  if (owners == nullptr || !owners->is_array()) return left;
  for (const Json& owner : *owners) {
    if (!goes(owner)) left.push_back(owner);
  }
  return left;
}

// Removes the group's owner reference and applies `labels`, unless the claim has been recreated.
Answer removeOwner(const kubeapi::StatefulGroup& group, GroupWrites& writes,
                   const kubeapi::ObjectMeta& claim, const Json& labels) {
  const std::string name = claim.name.str();
  Answer live = writes.get(Resource::kClaims, name);
  if (!live.ok()) return live;
  const auto object = parseJson(live.body);
  const Json* metadata = object ? memberOf(*object, "metadata") : nullptr;
  if (metadata == nullptr) return unreadable(name);
  const Json patch = {
      {"metadata",
       {{"labels", labels}, {"ownerReferences", ownersWithout(*metadata, [&](const Json& owner) {
                               return textOf(owner, "uid") == group.meta.uid.view();
                             })}}}};
  const Preconditions preconditions{claim.uid, textOf(*metadata, "resourceVersion")};
  return labels.empty() ? writes.patch(Resource::kClaims, name, preconditions, patch.dump())
                        : writes.giveAway(Resource::kClaims, name, preconditions, patch.dump());
}

// Argo CD takes a claim that has its tracking label and no owner for one of its own objects. It
// would prune the claim once the StatefulSet is gone. Options that the user has set are kept.
void protectFromArgoCd(const Json& metadata, Json& annotations) {
  constexpr const char* kKey = "argocd.argoproj.io/sync-options";
  const Json* present = memberOf(metadata, "annotations");
  std::string options = present == nullptr ? "" : textOf(*present, kKey);
  for (const std::string option : {"Prune=", "Delete="}) {
    if (options.find(option) == std::string::npos)
      options += (options.empty() ? "" : ",") + option + "false";
  }
  annotations[kKey] = options;
}

}  // namespace

std::optional<Replica> replicaOfClaim(const kubeapi::ObjectMeta& claim) {
  const Symbol* shard = claim.labels.find(kShardLabel);
  const Symbol* ordinal = claim.labels.find(kOrdinalLabel);
  if (shard == nullptr || ordinal == nullptr) return std::nullopt;
  const auto of_shard = parseIndex(shard->view());
  const auto of_replica = parseIndex(ordinal->view());
  if (!of_shard || !of_replica) return std::nullopt;
  return Replica{*of_shard, *of_replica};
}

bool mounts(const kubeapi::MemberPod& pod, const Symbol& claim) {
  return std::any_of(pod.claims.begin(), pod.claims.end(),
                     [&](const auto& volume) { return volume.claim == claim; });
}

Answer adoptClaim(const kubeapi::StatefulGroup& group, GroupWrites& writes, const Answer& live,
                  Replica replica) {
  const auto object = parseJson(live.body);
  const Json* metadata = object ? memberOf(*object, "metadata") : nullptr;
  if (metadata == nullptr) return unreadable("of " + group.meta.name.str());
  Json owners = ownersWithout(
      *metadata, [](const Json& owner) { return textOf(owner, "kind") == "StatefulGroup"; });
  Json annotations = {{std::string(kAdoptedAnnotation), "true"}};
  if (group.spec.claim_retention.when_deleted == kubeapi::group::Retention::kDelete) {
    owners.push_back(ownerReference(group.meta, Ownership::kDependent));
  } else {
    protectFromArgoCd(*metadata, annotations);
  }
  const Json patch = {{"metadata",
                       {{"labels", identityLabels(group, replica)},
                        {"annotations", std::move(annotations)},
                        {"ownerReferences", std::move(owners)}}}};
  return writes.patch(Resource::kClaims, textOf(*metadata, "name"),
                      {textOf(*metadata, "uid"), textOf(*metadata, "resourceVersion")},
                      patch.dump());
}

Answer disownClaim(const kubeapi::StatefulGroup& group, GroupWrites& writes,
                   const kubeapi::ObjectMeta& claim) {
  return removeOwner(group, writes, claim, Json::object());
}

Answer releaseClaim(const kubeapi::StatefulGroup& group, GroupWrites& writes, EventSink& events,
                    const kubeapi::ObjectMeta& claim, const kubeapi::MemberPod& user) {
  Json labels;
  for (const std::string_view key : {kGroupLabel, kGroupUidLabel, kShardLabel, kOrdinalLabel}) {
    const Symbol* value = user.meta.labels.find(key);
    labels[std::string(key)] = value == nullptr ? Json() : Json(value->str());
  }
  Answer answer = removeOwner(group, writes, claim, labels);
  if (answer.ok())
    events.record(
        group,
        {true,
         "NameConflict",
         "Releasing",
         fmt::format(
             "released claim {}: pod {} of {} uses it", claim.name.view(), user.meta.name.view(),
             kubeapi::controllerOf(user.meta) == nullptr ? "no owner" : ownerText(user.meta)),
         {}});
  return answer;
}

}  // namespace stowage::statefulgroup
