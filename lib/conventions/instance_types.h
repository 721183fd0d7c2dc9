// What the name of an instance type says about a machine, and which labels of a node change with
// it. Names are given in lower case. For types that machine_types.h lacks, the naming rules of
// the clouds decide. Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "kubeapi/node.h"

namespace stowage::conventions {

// Returns the name without its size: "m5" for m5.xlarge, and "n2" for n2-standard-4.
std::string seriesOf(std::string_view type);
// Whether the name is that of an Arm type of AWS, Azure, Google Cloud, Oracle or Hetzner.
bool isArmType(std::string_view type);
// Whether the type is burstable or shares its cores, so that it cannot use them all the time.
bool isBurstable(std::string_view type);
// Whether the name is that of a type with GPUs or other accelerators in one of the large clouds.
bool isAcceleratorType(std::string_view type);

// Whether the number of pods on this node is limited by its network interfaces, as on EKS.
bool hasPodLimitByType(const kubeapi::Node& node);
// The default pod limit of current EKS types with this many vCPUs.
std::int64_t usualEksPodLimit(double cpu);

bool dependsOnInstanceType(const base::Symbol& label);
// Whether the label holds the name of this node, as the topology keys of local storage do.
bool isNodeNameLabel(const kubeapi::Node& node, const base::Symbol& label);
// Whether GKE has given the node local SSDs or encrypted memory, which not every series offers.
bool usesFeatureOfSeries(const kubeapi::Node& node);
// Also true if no device plugin offers the accelerators.
bool hasAcceleratorLabel(const kubeapi::Node& node);

}  // namespace stowage::conventions
