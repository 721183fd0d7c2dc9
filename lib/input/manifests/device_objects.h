// Reads a manifest's resource.k8s.io objects and NVIDIA ComputeDomains for the simulation.
#pragma once

#include "input/manifests/manifest_objects.h"
#include "input/manifests/workload.h"

namespace stowage::input {

// Adds such an object to `into`, and ignores other kinds. A ResourceClaim that already exists in
// `cluster` is left unchanged and keeps its devices.
base::Status addDeviceObject(const ManifestObject& object, const snapshot::ClusterObjects& cluster,
                             Workload& into);

}  // namespace stowage::input
