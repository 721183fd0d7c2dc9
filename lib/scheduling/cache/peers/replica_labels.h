// Replica labels: controllers give each of their pods another value for them. Apart from them the
// replicas of a StatefulSet or an Indexed Job have equal labels, and hardly any selector uses them.
// Pure. Source: core/v1 and batch/v1 well_known_labels.go, apps/v1 types.go, v0.36.3.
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
