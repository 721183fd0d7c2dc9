// The part of inspectPod() for a waiting member of a gang. Single-threaded.
#pragma once

#include "scheduling/report/inspect_pod.h"

namespace stowage::scheduling {

// `pod` replaces the gang member with the same UID. If it has scheduling gates, the gates of all
// members are ignored. If the gang does not fit, the node results describe its first rejected
// member, with the earlier members already placed. A preemption has one candidate, with the victims
// of the whole gang.
PodInspection inspectMember(const ClusterView& view, ProfileRunner& profile, Gang gang,
                            const kubeapi::Pod& pod, const InspectOptions& options);

}  // namespace stowage::scheduling
