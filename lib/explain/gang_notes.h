// What an explanation says about gangs, beside the decision about one. Pure.
#pragma once

#include "explain/explanation.h"
#include "snapshot/cluster_objects.h"

namespace stowage::explain {

// Autoscalers place pending pods one by one, and know no gang. nullopt: that does no harm here.
std::optional<Help> whyNoAutoscalerForGang(const scheduling::GangFinding& gang);

// Marks and fields that have no effect.
void addGangNotes(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod,
                  Explanation& out);

// No snapshot shows held room or quotas, so this takes them from the pod's condition.
void explainHeldBack(const kubeapi::Pod& pod, Explanation& out);

}  // namespace stowage::explain
