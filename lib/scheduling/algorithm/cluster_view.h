// ClusterView: what a scheduling decision reads. References into the scheduler's state, which
// outlives the view. Used by the scheduling thread only.
#pragma once

#include <vector>

#include "base/clock.h"
#include "base/rng.h"
#include "scheduling/algorithm/preemption/preemption_state.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/extenders/extender_port.h"
#include "scheduling/outcomes/avoided_nodes.h"
#include "scheduling/outcomes/node_outcomes.h"
#include "scheduling/queue/nominator.h"
#include "scheduling/queue/vacancies.h"

namespace stowage::scheduling {

class NodeOutlook;

struct ClusterView {
  // A decision tries placements on the real cache (cache/trial.h) and takes them back.
  ClusterCache& cache;
  const Nominator& nominator;
  NodeOutcomes& outcomes;  // This is not const, because queries drop expired failures.
  const std::vector<ExtenderSpec>& extenders;
  const PreemptionState* preemption;  // If this is null, no pod is preempted.
  base::Rng& rng;                     // picks the node at which a search for victims begins
  const base::Clock& clock;
  const AvoidedByAll* avoided_by_all = &kNoneAvoided;
  const Vacancies* vacancies = nullptr;
  NodeOutlook* outlook = nullptr;  // If this is null, the durations of jobs are ignored.
  // The pod replaces one that the rebalancer moves, and has taken over the capacity reserved for
  // it.
  bool has_reservation = false;
  // The pod replaces one that is still running, and may preempt only pods of negative priority.
  bool is_surge = false;
};

}  // namespace stowage::scheduling
