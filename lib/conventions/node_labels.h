// What the well-known labels and conditions of a node say about it. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "kubeapi/node.h"

namespace stowage::conventions {

inline constexpr std::string_view kZoneLabel = "topology.kubernetes.io/zone";

// Returns whether the node runs the API server or etcd.
bool isControlPlane(const kubeapi::Node& node);
// Returns whether the node belongs to Fargate, a virtual kubelet or GKE Autopilot. Removing such a
// node saves nothing.
bool isVirtual(const kubeapi::Node& node);
// A node without a Ready condition, as in handwritten files, also counts as ready.
bool isReady(const kubeapi::Node& node);
// Returns whether the cloud may reclaim the node at any time.
bool isSpot(const kubeapi::Node& node);
// Returns whether the node uses reserved capacity, which costs the same without the node.
bool isPrepaid(const kubeapi::Node& node);
bool isOfKarpenter(const kubeapi::Node& node);
// Returns an empty name if the node has no zone label.
base::Symbol zoneOf(const kubeapi::Node& node);
// Returns a text such as "linux/amd64". Without an architecture label, it returns only the
// operating system, or an empty string for Linux.
std::string platformOf(const kubeapi::Node& node);
// Returns an empty name if the node has no node pool label.
std::string poolOf(const kubeapi::Node& node);
std::string regionOf(const kubeapi::Node& node);
std::string instanceTypeOf(const kubeapi::Node& node);
bool isInstanceTypeLabel(const base::Symbol& key);

}  // namespace stowage::conventions
