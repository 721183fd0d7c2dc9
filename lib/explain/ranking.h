// Ranks the feasible nodes by score, and finds the plugin that made the difference. The functions
// are pure.
#pragma once

#include <string>

#include "explain/explanation.h"

namespace stowage::explain {

// Sets out.scores and out.ranking. The ranking has the best nodes, and always includes `own_node`
// if that node is feasible.
void rankNodes(const scheduling::PodInspection& found, const Symbol& own_node, Explanation& out);

// Returns the plugin that gives `better` its largest lead over `other`, as in "ImageLocality
// (+40)". Returns an empty string if no plugin gives it a lead.
std::string mainDifference(const Explanation& explanation, const ScoredNode& better,
                           const ScoredNode& other);

}  // namespace stowage::explain
