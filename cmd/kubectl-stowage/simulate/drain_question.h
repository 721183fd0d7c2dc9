// Implements `simulate --drain`. It forecasts what a drain does to each workload, and compares the
// best protection that Stowage offers with that of the installed settings.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "check/check_input.h"
#include "cmd/kubectl-stowage/command.h"
#include "drains/drain_forecast.h"

namespace stowage::kubectl {

struct DrainQuestion {
  // It is nullopt if Stowage's scheduler is not installed, or if its settings were not read.
  std::optional<check::InstalledProgram> installed = {};
};

// The summary of the answer. The result for each workload is in Answer::forecast.
struct DrainReport {
  std::string installation = {};  // Describes how the installed settings differ, if they do.
  bool protects_less = false;     // The webhook for all namespaces would protect more workloads.
  bool blocks_today = false;
};

// Reads the settings of the installed scheduler. `session` is null if the input comes from files.
DrainQuestion drainQuestionFor(const snapshot::Snapshot& snapshot, Session* session);

// Forecasts a drain of `nodes`, or of all nodes if `nodes` is empty. It assumes that the eviction
// webhook is enabled for all namespaces.
drains::DrainForecast forecastWithWebhook(const snapshot::Snapshot& snapshot,
                                          std::span<const base::Symbol> nodes = {});
DrainReport answerDrain(const DrainQuestion& question, const snapshot::Snapshot& snapshot,
                        drains::DrainForecast& forecast);

}  // namespace stowage::kubectl
