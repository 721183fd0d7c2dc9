// PostFilter of DynamicResources, for a pod that no node takes. It changes nothing.
#pragma once

#include <string>

#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::scheduling {

struct ClaimPostFilter {
  // Of the first node on which the allocator failed. kube-scheduler reports that although other
  // nodes fit.
  std::string error;
  // Not empty: a claim that no other pod uses is in the way, and is given back.
  std::string_view message;
  // An earlier filter has rejected a node on which the pod may preempt once a device is free.
  bool device_may_allow_preemption = false;
};
ClaimPostFilter runClaimPostFilter(const ClusterView& view, ProfileRunner& profile,
                                   const Attempt& attempt);

}  // namespace stowage::scheduling
