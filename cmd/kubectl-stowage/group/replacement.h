// Whether a member may be given a new pod now. Pure: the budget has the last word, when the pod is
// evicted; this says beforehand what it would not, or not as well.
#pragma once

#include <string>
#include <vector>

#include "statefulgroup/observed.h"

namespace stowage::kubectl {

struct Replacement {
  std::string refusal;               // why not; empty: it may
  std::vector<std::string> remarks;  // what is good to know
};

Replacement judgeReplacement(const statefulgroup::Observed& observed, const kubeapi::MemberPod& pod,
                             base::WallTime now);

// What is written on the pod to ask for it. `with_metadata`: together with the labels and
// annotations of the group's template, which a policy that is younger than the pod may demand with
// every write.
std::string replacementRequest(const kubeapi::StatefulGroup& group, const kubeapi::MemberPod& pod,
                               base::WallTime now, bool with_metadata);

}  // namespace stowage::kubectl
