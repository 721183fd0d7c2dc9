#include "statefulgroup/plan/step_by_hand.h"

#include <fmt/format.h>

#include "statefulgroup/plan/desired.h"
#include "statefulgroup/plan/recreation.h"

namespace stowage::statefulgroup {

std::string manualRecoveryHint(const Member& member, const kubeapi::StatefulGroup& group) {
  if (member.available()) return {};
  if (member.hasPod() && member.node.state == ObservedNode::State::kUnreachable)
    return fmt::format(
        "; if the node is off: kubectl taint node {} "
        "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
        member.pod->node_name.view());
  if (!member.wanted || replacesVolumes(group.spec)) return {};
  std::string claims;
  for (const ObservedClaim& claim : member.claims) {
    if (isLost(claim)) claims += " " + claim.name;
  }
  if (claims.empty()) return {};
  const std::string_view ns = group.meta.ns.view();
  std::string step = fmt::format(
      "; if the volume cannot return, give up its data: kubectl delete pvc{} -n {} --wait=false",
      claims, ns);
  if (member.hasPod())
    step += fmt::format(" && kubectl stowage replace {} -n {}", member.pod->meta.name.view(), ns);
  return step;
}

}  // namespace stowage::statefulgroup
