#include "statefulgroup/plan/step_by_hand.h"

#include <fmt/format.h>

#include <algorithm>

#include "statefulgroup/plan/desired.h"
#include "statefulgroup/plan/recreation.h"

namespace stowage::statefulgroup {

namespace {

// Matches the messages of the scheduler plugin VolumeBinding before and since Kubernetes 1.33.
bool waitsForNodeOfVolume(const Member& member) {
  if (!member.hasPod() || !hasNoNode(member)) return false;
  const auto* scheduled = kubeapi::findCondition(member.pod->conditions, "PodScheduled");
  return scheduled != nullptr &&
         (scheduled->message.find("volume node affinity") != std::string::npos ||
          scheduled->message.find("PersistentVolume's node affinity") != std::string::npos);
}

}  // namespace

std::string manualRecoveryHint(const Member& member, const kubeapi::StatefulGroup& group) {
  if (member.available()) return {};
  if (member.hasPod() && member.node.state == ObservedNode::State::kUnreachable)
    return fmt::format(
        "; if the node is off: kubectl taint node {} "
        "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
        member.pod->node_name.view());
  const bool lost = std::any_of(member.claims.begin(), member.claims.end(), isLost);
  if (!member.wanted || replacesVolumes(group.spec) || (!lost && !waitsForNodeOfVolume(member)))
    return {};
  std::string claims;
  for (const ObservedClaim& claim : member.claims) {
    if (!lost || isLost(claim)) claims += " " + claim.name;
  }
  if (claims.empty()) return {};
  const std::string_view ns = group.meta.ns.view();
  std::string step = fmt::format(
      "; if the {} cannot return, give up its data: kubectl delete pvc{} -n {} --wait=false",
      lost ? "volume" : "node of its volume", claims, ns);
  if (member.hasPod())
    step += fmt::format(" && kubectl stowage replace {} -n {}", member.pod->meta.name.view(), ns);
  return step;
}

}  // namespace stowage::statefulgroup
