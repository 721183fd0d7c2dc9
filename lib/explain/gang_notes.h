// Adds the remarks about gangs that do not follow from simulating the gang. The functions are pure.
#pragma once

#include "explain/explanation.h"
#include "snapshot/cluster_objects.h"

namespace stowage::explain {

// Returns why an autoscaler would not help this gang, given that it considers pending pods one by
// one. Returns nullopt if that makes no difference here.
std::optional<HelpVerdict> whyNoAutoscalerForGang(const scheduling::GangFinding& gang);

// Adds a note for each gang label, annotation or field of the pod or its PodGroup that has no
// effect.
void addGangNotes(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod,
                  Explanation& out);

// Explains a pod that waits because of a quota, or of capacity that is reserved for a gang. The
// simulation sees neither, so they are read from the pod's condition.
void explainReservationOrQuota(const kubeapi::Pod& pod, Explanation& out);

}  // namespace stowage::explain
