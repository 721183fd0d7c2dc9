// The pods that a StatefulGroup of a manifest asks for, as stowage-operator would create them.
#pragma once

#include "simulation/workload.h"

namespace stowage::kubectl {

base::Result<simulation::Workload> workloadOfGroup(const simulation::ObjectText& object,
                                                   const simulation::ManifestOptions& options);

}  // namespace stowage::kubectl
