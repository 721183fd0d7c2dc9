// Makes generated clusters exercise preemption, by adding full nodes, pending pods of high
// priority, PodDisruptionBudgets and victims that are already terminating.
#pragma once

#include <nlohmann/json.hpp>

#include "conformance/scheduler/dice.h"

namespace stowage::conformance {

// Changes the pods and nodes of a generated case, and adds PodDisruptionBudgets to it.
void addPreemption(Dice& dice, nlohmann::json& question);

}  // namespace stowage::conformance
