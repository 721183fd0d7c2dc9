// The PodGroups of a manifest, as the API server would store them. Pure.
#pragma once

#include "input/manifests/manifest_objects.h"
#include "input/manifests/workload.h"

namespace stowage::input {

// Adds the PodGroup to `into.objects` if the scheduler supports its API group.
base::Status addPodGroup(const ManifestObject& object, const Admission& admission, Workload& into);

}  // namespace stowage::input
