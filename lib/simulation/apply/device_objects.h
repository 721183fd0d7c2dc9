// The objects of resource.k8s.io in a manifest, and NVIDIA's ComputeDomains.
#pragma once

#include "simulation/apply/manifest_objects.h"
#include "simulation/workload.h"

namespace stowage::simulation {

// Ignores other kinds. A ResourceClaim that `cluster` has already stays as it is, with its devices.
base::Status addDeviceObject(const ManifestObject& object, const ClusterObjects& cluster,
                             Workload& into);

}  // namespace stowage::simulation
