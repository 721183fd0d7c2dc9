// Checks that a member's next pod may run where its volumes are. Otherwise that pod would stay
// pending, as after a migration of two members that have local volumes on the same node.
#pragma once

#include <string>

#include "kubeapi/pod.h"
#include "statefulgroup/reconcile/actions/action_context.h"

namespace stowage::statefulgroup {

// Returns why `next` could not take the place of `pod`, or an empty string if no reason is known.
// Only the pod's required rules count, and of other pods only those of the group.
std::string nodeObstacle(const ActionContext& context, const kubeapi::MemberPod& pod,
                         const kubeapi::Pod& next);

}  // namespace stowage::statefulgroup
