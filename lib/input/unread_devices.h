// Finds the resource.k8s.io resources that were not read, and reports the pods that this affects.
// Pure functions.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "input/read/read_report.h"
#include "snapshot/cluster_objects.h"
#include "snapshot/input_report.h"

namespace stowage::input {

// Returns the plural names of the unread resources, for InputReport::unread.
std::set<std::string> unreadDeviceResources(const snapshot::ClusterObjects& objects,
                                            const ReadReport& report, Origin origin);
std::vector<snapshot::MissingInput> missingDevices(const snapshot::ClusterObjects& objects,
                                                   const ReadReport& report, Origin origin);

}  // namespace stowage::input
