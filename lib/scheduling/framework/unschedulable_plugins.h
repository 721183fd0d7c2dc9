// Reasons to reject a pod that are no plugins. They have the top bits of PluginSet, so that
// QueuedPod::unschedulable_plugins holds them beside the plugins. requeuePods() knows each of them.
#pragma once

#include "scheduling/framework/plugin_id.h"

namespace stowage::scheduling {

// Pods that met an empty cluster: any new node requeues them.
inline constexpr PluginSet kNoNodesRejector = PluginSet{1} << 63;
// Pods that caused exceptions too often: no event requeues them, only their own update or the
// flush.
inline constexpr PluginSet kQuarantineRejector = PluginSet{1} << 62;
// Pods with volumes while some kind of storage objects cannot be read.
inline constexpr PluginSet kStorageRejector = PluginSet{1} << 61;
// Pods that extenders kept from a node: any event requeues them, as extenders may depend on
// anything. Source: kube-scheduler schedule_one.go (ExtenderName), v1.36.3.
inline constexpr PluginSet kExtenderRejector = PluginSet{1} << 60;
// Pods that use what this version cannot honour, beside the plugin that would handle it: no event
// requeues them, only their own update or the flush.
inline constexpr PluginSet kRefusedRejector = PluginSet{1} << 59;
// Members of a gang that is incomplete or refused: only a change of the gang requeues them.
inline constexpr PluginSet kIncompleteGangRejector = PluginSet{1} << 58;
// Members of a gang that does not fit. Room on any node may change where each member goes, so
// every event that makes room requeues them.
inline constexpr PluginSet kGangRejector = PluginSet{1} << 57;
// Pods that would fit into room that is held for a gang: less held room requeues them.
inline constexpr PluginSet kHoldRejector = PluginSet{1} << 56;
// Pods that spare possible victims: the end of any pod, or routing its namespace, may change that.
inline constexpr PluginSet kPausedPreemptionRejector = PluginSet{1} << 55;
inline constexpr PluginSet kOwnRejectors = kPausedPreemptionRejector | kHoldRejector |
                                           kIncompleteGangRejector | kGangRejector |
                                           kNoNodesRejector | kQuarantineRejector |
                                           kStorageRejector | kExtenderRejector | kRefusedRejector;

}  // namespace stowage::scheduling
