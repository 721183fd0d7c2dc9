// Hides the names in an explanation that its reader may not list. They become placeholders such as
// "<node-1>" and "<pod-1>", and each object keeps its placeholder throughout the explanation.
// Amounts, taints and label values stay, because the explanation is useless without them. The
// function is pure.
#pragma once

#include "explain/explanation.h"
#include "snapshot/cluster_objects.h"

namespace stowage::explain {

// Says which objects the user may list. The user may always read the explained pod.
struct Viewer {
  bool nodes = false;
  bool pods_of_namespace = false;  // This means the namespace of the explained pod.
  bool all_pods = false;
};

// `explanation` is about `pod`, which is one of `objects`. The node that the pod's own spec or
// status names keeps its name.
Explanation redacted(Explanation explanation, const kubeapi::Pod& pod,
                     const snapshot::ClusterObjects& objects, const Viewer& viewer);

}  // namespace stowage::explain
