// Pure checks that a gang must pass before its members are tried on nodes. Each why...() function
// returns a message for users, or an empty string if the gang passes.
#pragma once

#include <span>
#include <string>

#include "scheduling/algorithm/cluster_view.h"

namespace stowage::scheduling {

// Returns whether the pending members are the last pods of a job: no member is running, and they
// reach the minimum only together with the completed ones.
bool isLastWave(const Gang& gang);
// How many members must have a node: the minimum, or all of a last wave.
std::size_t minimumOf(const Gang& gang);

// The gang waits for its PodGroup, for pods, or for their scheduling gates.
bool isIncomplete(const Gang& gang);
std::string whyIncomplete(const GangTable& table, const Gang& gang);

// The gang asks for what Stowage cannot honour, or its members contradict each other. `pod` is a
// waiting member. Linear in the members.
std::string whyRefused(const ClusterView& view, const Gang& gang, const kubeapi::Pod& pod);

// Returns whether the member can be scheduled as an ordinary pod, because the gang has its minimum
// on nodes and no constraint ties the member to the others.
bool isDecidedAlone(const Gang& gang, const kubeapi::Pod& pod);

// Returns a warning if the PodGroup names another PriorityClass than this member. The PodGroup's
// class is ignored, because it would bypass ResourceQuotas, which restrict classes only on pods.
std::string whyPriorityIsIgnored(const Gang& gang, const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
