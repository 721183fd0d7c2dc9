// The sentences about a saving: its figures, and what would make it larger. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "cmd/kubectl-stowage/simulate/question.h"

namespace stowage::kubectl {

// "12", "3.9".
std::string roundedAmount(double amount);
// "1402 USD a month (31 % of the cost)"; without prices only the share.
std::string moneyText(double cost, const planning::Saving& saving, const PriceUnit& unit);

// What the plan frees.
std::string planSentence(const planning::Saving& saving, const PriceUnit& unit);
// How much of that needs a drain by hand. Empty: there is nothing to say.
std::string byHandSentence(const planning::Saving& saving, const PriceUnit& unit);
// What Stowage's placement saves as pods are recreated.
std::string placementSentence(const planning::Comparison& comparison, const PriceUnit& unit);
// The largest obstacles, numbered, each with what to do.
std::vector<std::string> obstacleSentences(const planning::Saving& saving, const PriceUnit& unit);

}  // namespace stowage::kubectl
