// Turns the result of a search into a plan, with its notes, cordons and losses. A pure function.
#pragma once

#include "planning/questions/consolidation.h"
#include "planning/search/plan_search.h"

namespace stowage::planning {

RemovalPlan planOf(const SavingScope& scope, const Layout& layout, const CandidatePlan& outcome);

}  // namespace stowage::planning
