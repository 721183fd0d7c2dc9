// What the well-known labels and conditions of a node say about it. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "kubeapi/node.h"

namespace stowage::conventions {

inline constexpr std::string_view kZoneLabel = "topology.kubernetes.io/zone";

// It runs the API server or etcd.
bool isControlPlane(const kubeapi::Node& node);
// No machine that could be saved: Fargate, or a virtual kubelet.
bool isVirtual(const kubeapi::Node& node);
// Also if it has no such condition, as in files that are written by hand.
bool isReady(const kubeapi::Node& node);
// The cloud may take it away at any time.
bool isSpot(const kubeapi::Node& node);
// Its capacity is reserved, and costs the same without the node.
bool isPrepaid(const kubeapi::Node& node);
bool isOfKarpenter(const kubeapi::Node& node);
// Empty: no label names it.
base::Symbol zoneOf(const kubeapi::Node& node);
// "linux/amd64"; "windows" if no label names its architecture; empty for Linux without one.
std::string platformOf(const kubeapi::Node& node);
// Empty: no label names it.
std::string poolOf(const kubeapi::Node& node);
std::string regionOf(const kubeapi::Node& node);
std::string instanceTypeOf(const kubeapi::Node& node);
bool isInstanceTypeLabel(const base::Symbol& key);

}  // namespace stowage::conventions
