// Returns the pods and claims that stowage-operator would create for a StatefulGroup manifest.
#pragma once

#include "input/manifests/workload.h"

namespace stowage::kubectl {

base::Result<input::Workload> workloadOfGroup(const input::ObjectText& object,
                                              const input::ManifestOptions& options);

}  // namespace stowage::kubectl
