#include "statefulgroup/plan/recreation.h"

#include <fmt/format.h>

#include <algorithm>

#include "statefulgroup/plan/plan_draft.h"

namespace stowage::statefulgroup {

bool isLost(const ObservedClaim& claim) { return claim.claim && claim.claim->phase == "Lost"; }

bool isDeletedWithPod(const Member& member, const ObservedClaim& claim) {
  return claim.terminating() && member.hasPod() && member.phase != MemberPhase::kTerminating &&
         !member.pod->node_name.empty();
}

bool holdsDeletedVolume(const Member& member) {
  return !member.replacement_asked &&
         std::any_of(member.claims.begin(), member.claims.end(),
                     [&](const ObservedClaim& claim) { return isDeletedWithPod(member, claim); });
}

bool keepsDeletedVolume(PlanDraft& draft, const Member& member) {
  if (!holdsDeletedVolume(member)) return false;
  draft.waitFor(recreationObstacle(member, draft.podOf(member), draft.context.group));
  draft.plan.recreation_blocked = true;
  return true;
}

std::string volumeObstacle(const ObservedClaim& claim) {
  if (claim.terminating()) return fmt::format("claim {} is being deleted", claim.name);
  if (isLost(claim)) return fmt::format("claim {} has lost its volume", claim.name);
  return {};
}

std::string recreationObstacle(const Member& member, const std::string& pod,
                               const kubeapi::StatefulGroup& group) {
  for (const ObservedClaim& claim : member.claims) {
    const std::string why = volumeObstacle(claim);
    if (why.empty()) continue;
    if (member.replacement_asked && (claim.terminating() || replacesVolumes(group.spec))) continue;
    return claim.terminating()
               ? fmt::format(
                     "{} keeps its pod: {}, and its volume with the pod; for an empty "
                     "volume: kubectl stowage replace {} -n {}",
                     pod, why, pod, group.meta.ns.view())
               : fmt::format(
                     "{} keeps its pod: {}; for an empty volume: delete the claim, then "
                     "kubectl stowage replace {} -n {}",
                     pod, why, pod, group.meta.ns.view());
  }
  return {};
}

}  // namespace stowage::statefulgroup
