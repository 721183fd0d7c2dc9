// What a gang must meet before its members are tried on nodes. Each function returns the
// reason for users, or an empty text if the gang passes. Pure.
#pragma once

#include <span>
#include <string>

#include "scheduling/algorithm/cluster_view.h"

namespace stowage::scheduling {

// No member runs, and the waiting ones reach the minimum only with those that have completed.
bool isLastWave(const Gang& gang);
// How many members must have a node: the minimum, or all of a last wave.
std::size_t minimumOf(const Gang& gang);

// The gang waits for its PodGroup, for pods, or for their scheduling gates.
bool isIncomplete(const Gang& gang);
std::string whyIncomplete(const GangTable& table, const Gang& gang);

// The gang asks for what Stowage cannot honour, or its members contradict each other. `pod` is a
// waiting member. Linear in the members.
std::string whyRefused(const ClusterView& view, const Gang& gang, const kubeapi::Pod& pod);

// The minimum has nodes, and nothing ties this waiting member to the others.
bool isDecidedAlone(const Gang& gang, const kubeapi::Pod& pod);

// A warning, and no refusal: the PodGroup names another PriorityClass than this member. A quota
// guards a class only on pods, so the PodGroup's must have no effect.
std::string whyPriorityIsIgnored(const Gang& gang, const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
