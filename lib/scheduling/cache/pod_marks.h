// The lasting reasons for which a pod may not be evicted. See docs/reference/causes.md.
// Pure functions.
#pragma once

#include "conventions/pod_marks.h"
#include "kubeapi/pod.h"

namespace stowage::scheduling {

bool isCritical(const kubeapi::Pod& pod);
bool isGangMember(const kubeapi::Pod& pod);
// It is known to replace an evicted pod by one that serves as well.
bool keepsReplicas(const kubeapi::OwnerReference& controller);

// The pod runs until somebody replaces it.
bool isServiceReplica(const kubeapi::Pod& pod);
// The pod has a lasting reason to stay, and so keeps its node. The pods of Jobs have none: they
// end. Nor have those that belong to their node.
bool isPinned(const kubeapi::Pod& pod);

// Also one that the scheduler made for its extended resources.
bool hasResourceClaims(const kubeapi::Pod& pod);

}  // namespace stowage::scheduling
