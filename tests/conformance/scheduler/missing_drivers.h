// kube-scheduler checks the volumes of a pod in random order, and reports the first CSI driver that
// the node lacks (nodevolumelimits/csi.go, feature gate VolumeLimitScaling). The comparison must
// therefore ignore the driver's name and the number of nodes for each driver.
#pragma once

#include <nlohmann/json.hpp>

namespace stowage::conformance {

// Returns whether the answer says that a node lacks a CSI driver.
bool namesMissingDriver(const nlohmann::json& answer);
// Returns the answer without the names of missing drivers. It keeps only the total number of nodes
// that lack a driver.
nlohmann::json withoutMissingDrivers(const nlohmann::json& answer);

}  // namespace stowage::conformance
