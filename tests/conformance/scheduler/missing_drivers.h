// kube-scheduler checks the volumes of a pod in random order, and names the first CSI driver that
// the node lacks (nodevolumelimits/csi.go, gate VolumeLimitScaling). So neither the driver's name
// nor the number of nodes for each driver can be compared.
#pragma once

#include <nlohmann/json.hpp>

namespace stowage::conformance {

// Returns whether the answer says that a node lacks a CSI driver.
bool namesMissingDriver(const nlohmann::json& answer);
// Returns the answer with the names of missing drivers replaced by the total number of such nodes.
nlohmann::json withoutMissingDrivers(const nlohmann::json& answer);

}  // namespace stowage::conformance
