#include "cmd/kubectl-stowage/group/replacement.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/group_plan.h"
#include "statefulgroup/plan/recreation.h"

namespace stowage::kubectl {

using statefulgroup::GroupMode;
using statefulgroup::Member;
using statefulgroup::MemberPhase;
using statefulgroup::ShardView;

namespace {

// Returns why the group's state forbids a replacement, or an empty string. The operator creates no
// pods for a group that is paused, hibernated or being deleted.
std::string modeRefusal(const kubeapi::StatefulGroup& group) {
  switch (statefulgroup::modeOf(group)) {
    case GroupMode::kPaused:
      return "the group is paused, so the operator would create no new pod; resume it first";
    case GroupMode::kHibernated:
      return "the group is hibernated, so the operator would create no new pod";
    case GroupMode::kStopping:
      return "the group is being deleted, so the operator would create no new pod";
    case GroupMode::kRunning:
      break;
  }
  return {};
}

std::string memberRefusal(const ShardView& shard, const Member& member,
                          const kubeapi::StatefulGroup& group) {
  const kubeapi::group::Spec& spec = group.spec;
  if (member.phase == MemberPhase::kTerminating) return "it is terminating already";
  if (!member.wanted) return "the operator is removing it";
  if (member.operation)
    return fmt::format("another operation on it is running ({})", text(member.operation->kind));
  if (member.phase == MemberPhase::kPending || member.phase == MemberPhase::kEnded) return {};
  if (!member.available() && statefulgroup::knowsNewestTermAlone(shard, member))
    return fmt::format("only this member knows term {}; its data may be lost with the pod",
                       member.agent.role.term);
  const int without = statefulgroup::availableWithout(shard, member);
  const int min_available = statefulgroup::minAvailableVoters(shard, spec);
  if (without >= min_available) {
    const Member* other = statefulgroup::voterToWaitFor(shard, member, spec);
    if (other == nullptr) return {};
    return fmt::format("shard {} cannot spare it: {} must be available and in sync first",
                       shard.index, statefulgroup::Names(group).pod(other->replica));
  }
  std::string why =
      fmt::format("shard {} cannot spare it: {} voters must stay available, and only {} would",
                  shard.index, min_available, without);
  if (statefulgroup::votersFor(shard, spec) == 1)
    why += "; disruption.singleReplica Allow accepts the downtime";
  return why;
}

// Deleting a claim cannot be undone, so the other members must have the data even if this one is
// unavailable. Another replacement does not show in their readiness until the operator begins it.
std::string deletionRefusal(const ShardView& shard, const Member& member,
                            const kubeapi::StatefulGroup& group) {
  if (std::ranges::all_of(member.claims, statefulgroup::isLost)) return {};
  int copies = 0;
  for (const Member& other : shard.members) {
    if (other.replica == member.replica) continue;
    if (other.replacement_asked ||
        std::ranges::any_of(other.claims, &statefulgroup::ObservedClaim::terminating))
      return fmt::format("{} is being replaced; wait until it has all data again",
                         statefulgroup::Names(group).pod(other.replica));
    copies += other.wanted && other.voter && other.inSync() ? 1 : 0;
  }
  const int needed = std::max(statefulgroup::minAvailableVoters(shard, group.spec), 1);
  if (copies >= needed) return {};
  return fmt::format(
      "shard {} may need its data: {} other voters must be available and in sync, and {} are. To "
      "give up the data anyway, delete the claims yourself, and leave out --delete-claims",
      shard.index, needed, copies);
}

// A claim that the pod does not have would be deleted at once, and may hold other data.
std::vector<kubeapi::PersistentVolumeClaimPtr> claimsInUse(const Member& member) {
  std::vector<kubeapi::PersistentVolumeClaimPtr> claims;
  for (const statefulgroup::ObservedClaim& own : member.claims) {
    const auto is_own = [&](const auto& volume) { return volume.claim.view() == own.name; };
    if (own.claim && std::ranges::any_of(member.pod->claims, is_own)) claims.push_back(own.claim);
  }
  return claims;
}

}  // namespace

Replacement judgeReplacement(const statefulgroup::Observed& observed, const kubeapi::MemberPod& pod,
                             base::WallTime now, bool deletes_claims) {
  const kubeapi::StatefulGroup& group = *observed.group;
  Replacement result;
  result.refusal = modeRefusal(group);
  if (!result.refusal.empty()) return result;
  const statefulgroup::Targets targets{group.status.update_revision, group.status.current_revision};
  const auto view =
      statefulgroup::observeGroup(observed, statefulgroup::Names(group), targets, now);
  for (const ShardView& shard : view.shards) {
    for (const Member& member : shard.members) {
      if (!member.hasPod() || !(member.pod->meta.uid == pod.meta.uid)) continue;
      if (deletes_claims) {
        result.claims = claimsInUse(member);
        result.refusal = result.claims.empty() ? "it has no claim of its own"
                                               : deletionRefusal(shard, member, group);
        if (!statefulgroup::hasSyncCheck(group.spec))
          result.remarks.emplace_back(
              "the group has no postRestart hook, so the new pod can be ready before it has the "
              "data; check that it has before you replace another member");
      }
      if (result.refusal.empty()) result.refusal = memberRefusal(shard, member, group);
      const bool leads =
          std::any_of(group.spec.roles.begin(), group.spec.roles.end(), [&](const auto& role) {
            return !role.name.empty() && role.name == member.agent.role.role &&
                   role.cardinality == kubeapi::group::RoleCardinality::kOne;
          });
      if (leads)
        result.remarks.push_back(
            fmt::format("it is the {} of shard {}; with switchover another member takes over first",
                        member.agent.role.role.view(), shard.index));
      if (member.outdated())
        result.remarks.push_back(
            fmt::format("its new pod gets revision {}", member.revisions.target.view()));
      return result;
    }
  }
  result.refusal = "its name is not that of a member";
  return result;
}

std::string replacementRequest(const kubeapi::StatefulGroup& group, const kubeapi::MemberPod& pod,
                               base::WallTime now, bool with_metadata) {
  using Json = nlohmann::json;
  Json metadata = {{"uid", pod.meta.uid.view()}};
  if (with_metadata) {
    const Json made = Json::parse(group.spec.pod_template.text, nullptr, false);
    const Json of_template = made.is_object() ? made.value("metadata", Json::object()) : Json();
    for (const char* kind : {"labels", "annotations"}) {
      if (!of_template.contains(kind) || !of_template[kind].is_object()) continue;
      for (const auto& entry : of_template[kind].items()) {
        if (!entry.key().starts_with(statefulgroup::kReservedPrefix))
          metadata[kind][entry.key()] = entry.value();
      }
    }
  }
  metadata["annotations"][std::string(statefulgroup::kReplaceAnnotation)] = base::formatTime(now);
  return Json{{"metadata", std::move(metadata)}}.dump();
}

}  // namespace stowage::kubectl
