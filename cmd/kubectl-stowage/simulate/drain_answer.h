// Describes what a drain does to each workload, grouped by cause. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "cmd/kubectl-stowage/simulate/outline.h"

namespace stowage::kubectl {

// These are the names in JSON and in tables.
const char* nameOfOutcome(drains::DrainOutcome outcome);
const char* nameOfCause(drains::DrainCause cause);
const char* remedyFor(drains::DrainCause cause);

// Returns the line with the counts for the short answer.
std::string drainSentence(const drains::DrainForecast& forecast);
// Each cause names at most `max_names` of its workloads.
std::vector<Section> causeSections(const drains::DrainForecast& forecast, std::size_t max_names);
Section workloadTable(const drains::DrainForecast& forecast);

Outline outlineOf(const DrainReport& report, const Answer& answer);
// This fits on about two screens, however many workloads there are.
Outline shortDrainOutlineOf(const Answer& answer, const snapshot::Snapshot& snapshot);

}  // namespace stowage::kubectl
