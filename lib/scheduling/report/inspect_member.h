// The part of inspectPod() for a waiting member of a pod group. Single-threaded.
#pragma once

#include "scheduling/report/inspect_pod.h"

namespace stowage::scheduling {

// `pod` stands for the member with its uid. If it is gated, all gates of the group count as
// removed. If the group does not fit, the nodes are judged for its first rejected member, beside
// those that were placed before it. A preemption has one candidate, with the victims of the whole
// group.
PodInspection inspectMember(const ClusterView& view, ProfileRunner& profile, Group group,
                            const kubeapi::Pod& pod, const InspectOptions& options);

}  // namespace stowage::scheduling
