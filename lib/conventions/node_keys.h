// What the keys of a node's labels and taints say about who sets them: Kubernetes, a cloud, an
// autoscaler, or an administrator. Pure functions.
#pragma once

#include <cstdint>
#include <string_view>

#include "conventions/node_labels.h"
#include "kubeapi/node.h"
#include "kubeapi/pod.h"

namespace stowage::conventions {

// The node controller gives it to each cordoned node, and takes it back.
inline constexpr std::string_view kCordonTaint = "node.kubernetes.io/unschedulable";

// The key of a label or taint that makes a node one of the control plane.
bool isControlPlaneRole(const base::Symbol& key);

// Returns whether the pod selects another operating system or architecture than the node's. A pod
// that selects no operating system is assumed to need Linux.
bool isOfOtherPlatform(const kubeapi::Pod& pod, const kubeapi::Node& node);

enum class TaintKind : std::uint8_t {
  kOfAdministrator,  // pods may tolerate it, and an administrator may remove it
  kManaged,          // pods may tolerate it; it says what the node is
  kCondition,        // a controller removes it when the node has started or recovered
  kLeaving,          // the node is being removed
};
TaintKind kindOf(const kubeapi::Taint& taint);
// A new node of the same kind does not keep the taint.
bool isTemporary(const kubeapi::Taint& taint);

// Returns whether Cluster Autoscaler or Karpenter is removing the node.
bool isDrainedByAutoscaler(const kubeapi::Node& node);
// Returns whether an autoscaler or the cloud is removing the node, so its pods will be evicted.
bool isBeingRemoved(const kubeapi::Node& node);
// Like isBeingRemoved(), but also true if a taint announces a possible removal. Such taints appear
// minutes in advance, and are often removed again.
bool mayBeRemovedSoon(const kubeapi::Node& node);

// A kubelet, a cloud or an autoscaler sets the label: another value would be false, or reset.
bool isManagedLabel(const base::Symbol& key);
// The label names the node pool.
bool isPoolLabel(const base::Symbol& key);

}  // namespace stowage::conventions
