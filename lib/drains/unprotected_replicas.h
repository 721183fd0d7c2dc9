// Finds the single replicas that a drain takes down, for the reports of the kubectl plugin. Pure
// functions.
#pragma once

#include <string>

#include "drains/vocabulary.h"

namespace stowage::drains {

// Both functions return a list for a message, or "" if there are no such pods. They leave out pods
// whose budget blocks the drain, and pods whose owners accept an outage.

// Lists the pods of Deployments and StatefulSets that the webhook cannot hold, with their causes.
std::string listUnheldReplicas(const MoveRules& rules);
// Lists the pods of Deployments that a drain evicts at once if there is no webhook.
std::string listReplicasWithoutBudget(const MoveRules& rules);

}  // namespace stowage::drains
