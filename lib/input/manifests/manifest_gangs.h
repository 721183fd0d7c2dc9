// The gangs of a manifest: those that an operator makes, those whose pods are never all created,
// and marks that have no effect. Pure functions.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "input/manifests/manifest_objects.h"
#include "input/manifests/pod_templates.h"
#include "input/manifests/workload.h"

namespace stowage::input {

// Completes the workloads of one object, which were made from `templates` in this order. Returns
// notes.
std::vector<std::string> readGangOf(const ManifestObject& object,
                                    std::span<const PodTemplate> templates,
                                    std::span<Workload> workloads);

// Sets Workload::never_starts. `objects` has the PodGroups of the cluster and of the manifest.
void findHangingGangs(const snapshot::ClusterObjects& objects, std::span<Workload> workloads);

}  // namespace stowage::input
