// What events of placed pods say about their nodes: the input of NodeOutcomes. Pods of every
// scheduler count. Pure: clocks come in.
#pragma once

#include <string_view>

#include "base/clock.h"
#include "kubeapi/pod.h"
#include "scheduling/cache/node_info.h"
#include "scheduling/outcomes/node_outcomes.h"

namespace stowage::scheduling {

// The name of a Job without the number that a CronJob appends for each run.
std::string_view withoutRun(std::string_view name);

// The pod's controller. The runs of a CronJob are alike. Pods without a controller are alike when
// their names are, up to the five random characters that generateName appends.
Workload workloadOf(const kubeapi::Pod& pod);

// A placed pod has changed. `known` is its state before; null: the pod is new.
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
