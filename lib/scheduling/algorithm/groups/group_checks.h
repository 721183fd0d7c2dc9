// What a pod group must meet before its members are tried on nodes. Each function returns the
// reason for users, or an empty text if the group passes. Pure.
#pragma once

#include <span>
#include <string>

#include "scheduling/algorithm/cluster_view.h"

namespace stowage::scheduling {

// No member runs, and the waiting ones reach the minimum only with those that have succeeded.
bool isLastWave(const Group& group);
// How many members must have a node: the minimum, or all of a last wave.
std::size_t minimumOf(const Group& group);

// The group waits for its PodGroup, for pods, or for their scheduling gates.
bool isIncomplete(const Group& group);
std::string whyIncomplete(const GroupTable& table, const Group& group);

// The group asks for what Stowage cannot honour, or its members contradict each other. `pod` is a
// waiting member. Linear in the members.
std::string whyRefused(const ClusterView& view, const Group& group, const kubeapi::Pod& pod);

// The minimum has nodes, and nothing ties this waiting member to the others.
bool isDecidedAlone(const Group& group, const kubeapi::Pod& pod);

// The free resources of all nodes do not add up to minResources. Pods below `priority` count as
// gone. Resources that any minimum of members requests in full are left to the trial.
std::string whyBelowMinResources(const ClusterCache& cache, const Group& group,
                                 std::int32_t priority);

}  // namespace stowage::scheduling
