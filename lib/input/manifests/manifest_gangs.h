// Analyses the gangs (pods that are scheduled all or nothing) of a manifest. It finds gangs that an
// operator would create, gangs that can never reach their minimum size, and gang labels or
// annotations that have no effect. Pure functions.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "input/manifests/manifest_objects.h"
#include "input/manifests/pod_templates.h"
#include "input/manifests/workload.h"

namespace stowage::input {

// Sets the gang annotations and the startup order of one object's workloads. workloads[i] must have
// been created from templates[i]. Returns notes for the user.
std::vector<std::string> readGangOf(const ManifestObject& object,
                                    std::span<const PodTemplate> templates,
                                    std::span<Workload> workloads);

// Sets Workload::never_starts. `objects` has the PodGroups of the cluster and of the manifest.
void findHangingGangs(const snapshot::ClusterObjects& objects, std::span<Workload> workloads);

}  // namespace stowage::input
