// Says what an action gives up. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "planning/questions/actions.h"

namespace stowage::kubectl {

struct Concession {
  std::string text;  // It completes "if you".
  bool is_harmless = false;
};
// The most harmful comes last. Those that a flag, a label or an annotation accepts are included.
std::vector<Concession> concessionsOf(const planning::Action& action);

// Completes a headline, for example with ", if 5 workloads are down while they restart".
std::string drawbackOf(const planning::Risks& risks, const planning::NodeChange& change);

// Returns the name in JSON.
const char* nameOfHazard(planning::Hazard hazard);
const char* nameOfRisk(planning::Risk risk);

}  // namespace stowage::kubectl
