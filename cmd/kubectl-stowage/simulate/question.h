// What `kubectl stowage simulate` is asked, and the answer. Plain values; answer() is pure.
#pragma once

#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include "simulation/compare.h"
#include "simulation/fit.h"
#include "simulation/removal.h"

namespace stowage::kubectl {

// What would the nodes in use cost with each policy?
struct CompareQuestion {
  std::size_t threads = 1;
};
// Do these workloads fit?
struct FitQuestion {
  std::vector<simulation::Workload> workloads;
};
// Where do the pods of these nodes go?
struct RemoveQuestion {
  std::vector<base::Symbol> nodes;
};
// Which nodes can go?
struct ConsolidateQuestion {};

using Question = std::variant<CompareQuestion, FitQuestion, RemoveQuestion, ConsolidateQuestion>;
using Answer = std::variant<simulation::Comparison, simulation::Fit, simulation::Removal,
                            simulation::RemovalPlan>;

// `policy`: as for simulation::optionsFor(); a comparison does not use it.
base::Result<Answer> answer(const Question& question, const simulation::Snapshot& snapshot,
                            const simulation::Policy* policy,
                            const simulation::Progress& progress = {});

// Some pod fits nowhere: what was asked for cannot be done.
bool isRefusal(const Answer& answer);

// A sentence about the pods that a comparison leaves on their nodes.
std::string notSimulatedText(const simulation::Comparison& comparison);
// For people; `colours`: for a terminal that shows them.
std::string answerText(const Answer& answer, bool colours = false);
// Its fields are those of docs/simulate.md.
std::string answerJson(const Answer& answer);
// One page without any outside address.
std::string answerHtml(const Answer& answer, const simulation::Snapshot& snapshot);

}  // namespace stowage::kubectl
