// Finds what the objects of a cluster evidently lack. Missing pods and budgets make nodes look free
// to go, so they withhold answers; other gaps get a note. Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "simulation/cluster_objects.h"
#include "simulation/input_report.h"
#include "simulation/read/read_report.h"

namespace stowage::simulation {

// Only files can lack objects without saying so.
enum class Origin : std::uint8_t { kFiles, kApiServer, kScheduler };

// The gravest first.
std::vector<MissingInput> missingInput(const ClusterObjects& objects, const ReadReport& report,
                                       Origin origin);

// The kubectl command that saves all kinds that are read.
std::string saveCommand();

// "a, b, c and 4 more".
std::string firstFewNames(const std::vector<std::string>& names);

}  // namespace stowage::simulation
