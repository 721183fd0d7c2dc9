#include "statefulgroup/reconcile/claim_ownership.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "kubeapi/owners.h"
#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/reconcile/claim_adoption.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/render/claim_renderer.h"

namespace stowage::statefulgroup {

namespace {

bool isAmongOwners(const kubeapi::ObjectMeta& meta, const kubeapi::StatefulGroup& group) {
  return std::any_of(meta.owners.begin(), meta.owners.end(),
                     [&](const auto& owner) { return owner.uid == group.meta.uid; });
}

}  // namespace

ClaimOwnership::UsedClaims ClaimOwnership::findUsedClaims() const {
  UsedClaims used;
  for (const auto& pod : context_.observed.pods) {
    const auto replica = context_.names.replicaOf(pod->meta.name.view());
    if (!replica || !isOwnedBy(pod->meta, context_.group)) continue;
    for (const auto& volume : pod->claims) {
      // A template may name a claim that all members share.
      if (volume.claim.view() == context_.names.claim(volume.name.view(), *replica))
        used.emplace(volume.claim, *replica);
    }
  }
  return used;
}

// The claims of adopted pods become the group's, too. After a restore or a deletion with
// --cascade=orphan they have the labels of an earlier group, or none.
bool ClaimOwnership::adoptUsedClaims(const UsedClaims& used) {
  std::set<Symbol> labelled;
  for (const auto& claim : context_.observed.claims) {
    if (isLabelled(claim->meta, context_.group)) labelled.insert(claim->meta.name);
  }
  bool all = true;
  for (const auto& [name, replica] : used) {
    if (labelled.contains(name)) continue;
    const Answer live = context_.writes.get(Resource::kClaims, name.str());
    if (readFailed(live)) {
      result_.fail(live, "reading claim " + name.str());
      all = false;
      continue;
    }
    const auto claim = decode<kubeapi::PersistentVolumeClaim>(live);
    if (claim == nullptr || claim->meta.deletion_time ||
        kubeapi::controllerOf(claim->meta) != nullptr || isLabelled(claim->meta, context_.group))
      continue;
    Answer answer = confirmGroup(context_);
    if (answer.ok()) answer = adoptClaim(context_.group, context_.writes, live, replica);
    if (answer.ok()) continue;
    result_.fail(answer, "adopting claim " + name.str());
    all = false;
  }
  return all;
}

// Returns whether an unused claim really belongs to the group, or nullopt if a request failed.
// Earlier operators adopted claims by name alone, so this releases those that belong to other
// owners.
std::optional<bool> ClaimOwnership::confirm(const kubeapi::PersistentVolumeClaim& claim) {
  if (const auto replica = replicaOfClaim(claim.meta)) {
    const Answer answer = context_.writes.get(Resource::kPods, context_.names.pod(*replica));
    if (readFailed(answer)) return std::nullopt;
    const auto pod = decode<kubeapi::MemberPod>(answer);
    if (pod != nullptr && !isOwnedBy(pod->meta, context_.group) && mounts(*pod, claim.meta.name)) {
      const Answer released =
          releaseClaim(context_.group, context_.writes, context_.ports.events, claim.meta, *pod);
      return released.ok() ? std::optional(false) : std::nullopt;
    }
  }
  const auto statefulset = rights_.statefulSetOf(claim.meta.name.view());
  // If the operator may not read StatefulSets, the claim stays as it is.
  if (!statefulset && statefulset.error().code() == base::Code::kForbidden) return false;
  if (!statefulset) return std::nullopt;
  if (statefulset->empty()) return true;
  if (isAmongOwners(claim.meta, context_.group) &&
      !disownClaim(context_.group, context_.writes, claim.meta).ok())
    return std::nullopt;
  return false;
}

// The confirmed claims that are still the group's. A StatefulSet may begin to use one at any time,
// and no event tells the operator: claims without a pod are confirmed again after a while.
ConfirmedClaims ClaimOwnership::readConfirmed(const UsedClaims& used) {
  constexpr base::Duration kTrusted = std::chrono::minutes(10);
  ConfirmedClaims known = context_.memory.confirmed_claims;
  const bool being_deleted = context_.group.meta.deletion_time.has_value();
  // The garbage collector deletes the claims next: earlier confirmations are not enough.
  if (known.being_deleted != being_deleted) known = {{}, context_.now, being_deleted};
  if (context_.now - known.looked_up < kTrusted) return known;
  const base::WallTime before = std::exchange(known.looked_up, context_.now);
  std::map<std::string_view, bool> wanted;  // by name without the ordinal, which does not matter
  for (const auto& claim : context_.observed.claims) {
    if (used.contains(claim->meta.name) || !known.uids.contains(claim->meta.uid)) continue;
    const std::string_view name = claim->meta.name.view();
    const auto [answer, is_new] = wanted.try_emplace(name.substr(0, name.rfind('-')));
    if (is_new) {
      const auto statefulset = rights_.statefulSetOf(name);
      answer->second = statefulset && !statefulset->empty();
      // The request failed, so the next reconcile must ask again.
      if (!statefulset && statefulset.error().code() != base::Code::kForbidden)
        known.looked_up = before;
    }
    if (answer->second) known.uids.erase(claim->meta.uid);
  }
  return known;
}

// This includes the claims of former members. A group that is being deleted acquires no claims.
bool ClaimOwnership::sync() {
  const kubeapi::StatefulGroup& group = context_.group;
  // In a foreground deletion, the garbage collector would take the claims from a StatefulSet that
  // has returned, before the operator could release them.
  const bool goes = group.spec.claim_retention.when_deleted == kubeapi::group::Retention::kDelete &&
                    !context_.memory.has_statefulset;
  const UsedClaims used = findUsedClaims();
  bool all = group.meta.deletion_time || adoptUsedClaims(used);
  const ConfirmedClaims before = readConfirmed(used);
  ConfirmedClaims confirmed{{}, before.looked_up, before.being_deleted};
  for (const auto& claim : context_.observed.claims) {
    if (!isLabelled(claim->meta, group) || claim->meta.deletion_time) continue;
    if (goes) {
      const bool in_use = used.contains(claim->meta.name);
      const bool known = in_use || before.uids.contains(claim->meta.uid);
      const std::optional<bool> ours = known ? true : confirm(*claim);
      all = all && ours.has_value();
      if (!ours.value_or(false)) continue;
      // While the group is being deleted, a claim is confirmed again once its pod is deleted.
      if (!in_use || !before.being_deleted) confirmed.uids.insert(claim->meta.uid);
    }
    if (isAmongOwners(claim->meta, group) == goes || (goes && group.meta.deletion_time)) continue;
    const Answer answer = context_.memory.has_statefulset
                              ? disownClaim(group, context_.writes, claim->meta)
                              : setOwner(claim->meta);
    if (answer.ok() || answer.code == base::Code::kNotFound) continue;
    result_.fail(answer, "setting the owner of claim " + claim->meta.name.str());
    all = false;
  }
  context_.memory.confirmed_claims = std::move(confirmed);
  return all;
}

Answer ClaimOwnership::setOwner(const kubeapi::ObjectMeta& seen) {
  const std::string name = seen.name.str();
  if (!context_.group.meta.deletion_time) {
    if (Answer there = confirmGroup(context_); !there.ok()) return there;
  }
  Answer live = context_.writes.get(Resource::kClaims, name);
  if (!live.ok()) return live;
  const auto patch = claimOwnerPatch(context_.group, live.body);
  return patch ? context_.writes.patch(Resource::kClaims, name, {seen.uid, {}}, *patch) : live;
}

}  // namespace stowage::statefulgroup
