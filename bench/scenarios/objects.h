// The Kubernetes objects of a scenario. Pure functions.
#pragma once

#include <string>

#include "scenarios/scenario.h"

namespace stowage::scenarios {

inline constexpr const char* kHostname = "kubernetes.io/hostname";
inline constexpr const char* kZone = "topology.kubernetes.io/zone";
inline constexpr const char* kPoolLabel = "example.com/pool";

// Adds the node of a pool, and the pods of its DaemonSets.
void addNode(Scenario& scenario, const Family& family, const NodePool& pool);

// The template of a workload, with the label `app`. Amounts of 0 are not requested.
kubeapi::Pod podTemplate(const std::string& name, const Size& requests);
void spreadSoftly(kubeapi::Pod& pod);
void keepApart(kubeapi::Pod& pod);
// Requires a node that runs a pod of the other template.
void keepBeside(kubeapi::Pod& pod, const kubeapi::Pod& other);
void setRequests(kubeapi::Pod& pod, const Size& requests);

}  // namespace stowage::scenarios
