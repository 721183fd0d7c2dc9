// How nominated pods (queue/nominator.h) bear on a decision: a node on which pods of the same or a
// higher priority are nominated must take the pod beside them, and without them. Pure.
// Source of the semantics: kube-scheduler framework/runtime/framework.go
// (RunFilterPluginsWithNominatedPods), v1.36.3.
#pragma once

#include <vector>

#include "placement/filter_result.h"
#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::scheduling {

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
