// Reasons to reject a pod that do not come from a plugin. They have the top bits of PluginSet, so
// that QueuedPod::unschedulable_plugins holds them beside the plugins. requeuePods() knows each of
// them.
#pragma once

#include "scheduling/framework/plugin_id.h"

namespace stowage::scheduling {

// The cluster had no nodes. Any new node requeues the pod.
inline constexpr PluginSet kNoNodesRejector = PluginSet{1} << 63;
// The pod caused exceptions too often. Only its own update or the periodic flush requeues it.
inline constexpr PluginSet kQuarantineRejector = PluginSet{1} << 62;
// Pods with volumes while some kind of storage objects cannot be read.
inline constexpr PluginSet kStorageRejector = PluginSet{1} << 61;
// Pods that extenders kept from a node: any event requeues them, as extenders may depend on
// anything. Source: kube-scheduler schedule_one.go (ExtenderName), v1.36.3.
inline constexpr PluginSet kExtenderRejector = PluginSet{1} << 60;
// The pod uses an unsupported feature. The bit of the plugin that would handle it is set too. Only
// the pod's own update or the periodic flush requeues it.
inline constexpr PluginSet kRefusedRejector = PluginSet{1} << 59;
// Members of a gang that is incomplete or refused: only a change of the gang requeues them.
inline constexpr PluginSet kIncompleteGangRejector = PluginSet{1} << 58;
// The pod's gang does not fit. Free capacity on any node may change where each member goes, so
// every event that frees capacity requeues the pod.
inline constexpr PluginSet kGangRejector = PluginSet{1} << 57;
// The pod would fit into capacity that is reserved for a gang. It is requeued when that shrinks.
inline constexpr PluginSet kHoldRejector = PluginSet{1} << 56;
// The pod's preemption is paused to spare possible victims. That may change when any pod ends, or
// when a victim's namespace is routed to Stowage.
inline constexpr PluginSet kPausedPreemptionRejector = PluginSet{1} << 55;
inline constexpr PluginSet kOwnRejectors = kPausedPreemptionRejector | kHoldRejector |
                                           kIncompleteGangRejector | kGangRejector |
                                           kNoNodesRejector | kQuarantineRejector |
                                           kStorageRejector | kExtenderRejector | kRefusedRejector;

}  // namespace stowage::scheduling
