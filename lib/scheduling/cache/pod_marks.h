// The lasting reasons for which a pod may not be evicted. See docs/reference/causes.md.
// Pure functions.
#pragma once

#include "conventions/pod_marks.h"
#include "kubeapi/pod.h"

namespace stowage::scheduling {

bool isCritical(const kubeapi::Pod& pod);
bool isGangMember(const kubeapi::Pod& pod);
// Whether this kind of controller is known to replace an evicted pod with an equivalent one.
bool keepsReplicas(const kubeapi::OwnerReference& controller);

// Whether the pod is a long-running replica of such a controller, and is not terminating.
bool isServiceReplica(const kubeapi::Pod& pod);
// Whether the pod has a lasting reason not to be evicted, and so keeps its node in use. Job pods
// are never pinned, because they finish. Neither are pods that belong to their node, such as
// DaemonSet pods.
bool isPinned(const kubeapi::Pod& pod);

// A claim that the scheduler created for the pod's extended resources also counts.
bool hasResourceClaims(const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
