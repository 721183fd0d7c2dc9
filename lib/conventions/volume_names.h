// Tells the data of a workload from temporary files and from an agent's view of its node. It judges
// by names, so it may shorten a warning but must never allow an eviction. A pure function.
#pragma once

#include "kubeapi/pod.h"

namespace stowage::conventions {

bool mayHoldLastingData(const kubeapi::Pod& pod, const kubeapi::LocalVolume& volume);

}  // namespace stowage::conventions
