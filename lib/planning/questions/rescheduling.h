// Where the pods of a cluster would run if a profile had placed them: in the order of the
// scheduling queue, without preemption. Pure functions.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "planning/cost/saving.h"
#include "planning/rules/outage_risk.h"

namespace stowage::planning {

struct Rescheduling {
  std::vector<NodeLoad> loads;  // in the order of the nodes
  std::size_t waiting = 0;      // pods that fit nowhere; a node on which one runs today is in use
  std::string example;          // the first of them
  std::string why;              // Why the example pod is pending.
  OutageRisk risk = {};
};

// The pods of the snapshot as they arrive, in its order, without those that have ended or belong to
// their nodes. They are most of the memory of a rescheduling, so several of these share them.
using Arrivals = std::vector<kubeapi::PodPtr>;
Arrivals arrivalsOf(const SavingScope& scope);

// `placed` is called now and then with the number of pods that have got a node.
Rescheduling reschedule(const SavingScope& scope, const Arrivals& arrivals,
                        const scheduling::Profile& profile,
                        const std::function<void(std::size_t)>& placed = {});

}  // namespace stowage::planning
