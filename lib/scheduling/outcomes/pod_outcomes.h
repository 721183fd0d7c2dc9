// These functions translate changes of placed pods into successes and failures of their nodes, and
// record them in NodeOutcomes. Pods of every scheduler count.
#pragma once

#include "base/clock.h"
#include "kubeapi/pod.h"
#include "scheduling/cache/node_info.h"
#include "scheduling/outcomes/node_outcomes.h"

namespace stowage::scheduling {

// Returns the pod's workload, which is usually its controller. All runs of a CronJob form one
// workload. So do pods without a controller whose names differ only in the five random characters
// that generateName appends.
Workload workloadOf(const kubeapi::Pod& pod);

// Handles an update of a placed pod. `known` is its previous state, or null if the pod is new.
void learnFromUpdate(NodeOutcomes& outcomes, const base::Clock& clock, const CachedPod* known,
                     const kubeapi::Pod& after);
// A placed pod has ended or has been deleted; `last` is its last known state. `node` is null if
// the node is gone, too.
void learnFromEnd(NodeOutcomes& outcomes, const base::Clock& clock, const kubeapi::Pod& last,
                  const NodeInfo* node);
// The API server refused to bind the pod to the node.
void learnFromRefusal(NodeOutcomes& outcomes, const base::Clock& clock, const kubeapi::Pod& pod,
                      const Symbol& node);

}  // namespace stowage::scheduling
