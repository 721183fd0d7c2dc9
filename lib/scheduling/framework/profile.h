// Profile: which plugins decide for the pods of one schedulerName, and their arguments
// (config/profile.h), and the profile of a scheduler without a configuration. Value type.
#pragma once

#include <string>

#include "config/profile.h"

namespace stowage::scheduling {

using config::ExtensionPoint;
using config::Profile;

// Returns a profile with all filters of kube-scheduler and no default topology spread constraints.
// The score weights are TaintToleration 3, NodeAffinity 2, PodTopologySpread 2, InterPodAffinity 2
// and Packing 1.
Profile defaultProfile(std::string scheduler_name);

}  // namespace stowage::scheduling
