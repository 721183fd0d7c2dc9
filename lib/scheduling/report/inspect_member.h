// The part of inspectPod() for a waiting member of a gang. Single-threaded.
#pragma once

#include "scheduling/report/inspect_pod.h"

namespace stowage::scheduling {

// `pod` stands for the member with its uid. If it is gated, all gates of the gang count as
// removed. If the gang does not fit, the nodes are judged for its first rejected member, beside
// those that were placed before it. A preemption has one candidate, with the victims of the whole
// gang.
PodInspection inspectMember(const ClusterView& view, ProfileRunner& profile, Gang gang,
                            const kubeapi::Pod& pod, const InspectOptions& options);

}  // namespace stowage::scheduling
