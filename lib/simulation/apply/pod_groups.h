// The PodGroups of a manifest, as the API server would store them. Pure.
#pragma once

#include "simulation/apply/manifest_objects.h"
#include "simulation/workload.h"

namespace stowage::simulation {

// Adds the object to `into.objects` if it is of an API that the scheduler reads.
base::Status addPodGroup(const ManifestObject& object, const Admission& admission, Workload& into);

}  // namespace stowage::simulation
