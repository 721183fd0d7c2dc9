// The fit check that respects reservations (queue/reservation.h): a node must take the pod both
// with the reservations that block it and without them. Pure.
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

// The reservations on the node whose capacity the pod must leave alone. `gang` may be null.
std::vector<const Reservation*> blockingReservations(const ClusterView& view,
                                                     const kubeapi::Pod& pod, const Gang* gang,
                                                     const Symbol& node);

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

// Whether decide() could place the pod without a preemption. Extenders are not asked.
bool fitsOnNode(const ClusterView& view, ProfileRunner& profile, const Attempt& attempt,
                placement::NodeIndex node);
bool fitsOnAnyNode(const ClusterView& view, ProfileRunner& profile, const Attempt& attempt);

// The facts of the filters about a node that blockedByNominations() lists, with its nominated pods.
FilterFacts factsWithNominated(const ClusterView& view, ProfileRunner& profile,
                               const Attempt& attempt, placement::NodeIndex node);

}  // namespace stowage::scheduling
