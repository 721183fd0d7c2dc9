// Container resources with the API server's defaults. Private to lib/statefulgroup. Pure.
// Sources: pkg/apis/core/v1/defaults.go (SetDefaults_Pod), pkg/apis/core/helper/qos/qos.go
// (ComputePodQOS), v1.36.3.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "kubeapi/quantity.h"
#include "statefulgroup/json_value.h"

namespace stowage::statefulgroup {

using Amounts = std::map<std::string, kubeapi::Quantity>;

struct ContainerResources {
  Amounts requests;  // a limit without a request is requested, too
  Amounts limits;
};

// Returns nullopt if a quantity is invalid.
std::optional<ContainerResources> resourcesOf(const Json& container);

enum class QosClass { kBestEffort, kBurstable, kGuaranteed };
// Returns the QoS class of a pod without pod-level resources, or nullopt if a quantity is invalid.
std::optional<QosClass> qosOf(const Json& pod_spec);

}  // namespace stowage::statefulgroup
