// Recognizes replica labels, whose value differs for each pod of a StatefulSet or an Indexed Job.
// All other labels of these pods are equal, and selectors rarely use replica labels. Pure. Source:
// core/v1 and batch/v1 well_known_labels.go, apps/v1 types.go, v0.36.3.
#pragma once

#include <vector>

#include "kubeapi/pod.h"

namespace stowage::scheduling {

bool isReplicaLabel(const base::Symbol& key);
bool hasReplicaLabel(const kubeapi::Labels& labels);
// Whether the selector distinguishes replicas.
bool namesReplicas(const std::optional<kubeapi::LabelSelector>& selector);
bool namesReplicas(const std::vector<kubeapi::PodAffinityTerm>& terms);

}  // namespace stowage::scheduling
