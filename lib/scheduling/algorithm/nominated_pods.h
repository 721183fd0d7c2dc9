// How nominated pods (queue/nominator.h) bear on a decision: a node on which pods of the same or a
// higher priority are nominated must take the pod beside them, and without them. Pure.
// Source of the semantics: kube-scheduler framework/runtime/framework.go
// (RunFilterPluginsWithNominatedPods), v1.36.3.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "placement/filter_result.h"
#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::scheduling {

// The nominated pods of the node whose resources the pod must leave alone. `gang` may be null.
std::vector<kubeapi::PodPtr> nominatedBefore(const ClusterView& view, const kubeapi::Pod& pod,
                                             const Gang* gang, const Symbol& node);

// Begins the sentence of a pod's condition that names the gang. kubectl stowage explain looks for
// it.
inline constexpr std::string_view kRoomIsHeld = "Room is held for gang ";
std::string heldRoomText(const GangHold& hold);
// The hold that keeps the pod from one of these nodes, which would take it. Null: there is none.
const GangHold* holdThatBlocks(const ClusterView& view, ProfileRunner& profile,
                               const Attempt& attempt, std::span<const NodeFilterResult> blocked);

// The result of all filters for the node as it is now, with its nominated pods and without them.
placement::FilterResult checkWithNominated(const ClusterView& view, ProfileRunner& profile,
                                           const Attempt& attempt, placement::NodeIndex node);

// The nodes that nominations keep from this pod, by ascending slot, with the result of the filters.
std::vector<NodeFilterResult> blockedByNominations(const ClusterView& view, ProfileRunner& profile,
                                                   const Attempt& attempt);

// The facts of the filters about a node that blockedByNominations() lists, with its nominated pods.
FilterFacts factsWithNominated(const ClusterView& view, ProfileRunner& profile,
                               const Attempt& attempt, placement::NodeIndex node);

}  // namespace stowage::scheduling
