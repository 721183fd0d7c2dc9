// Describes the risks that a user accepts with a cost-saving action. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "planning/questions/actions.h"

namespace stowage::kubectl {

struct Concession {
  std::string text;  // Completes a sentence after "if you".
  bool is_harmless = false;
};
// Returns the action's drawbacks, with the most harmful last. This includes those that the user has
// already accepted with a flag, a label or an annotation.
std::vector<Concession> concessionsOf(const planning::Action& action);

// Completes a headline, for example with ", if 5 workloads are down while they restart".
std::string drawbackOf(const planning::Risks& risks, const planning::NodeChange& change);

// These return the names that are used in JSON.
const char* nameOfHazard(planning::Hazard hazard);
const char* nameOfRisk(planning::Risk risk);

}  // namespace stowage::kubectl
