#include "cmd/kubectl-stowage/simulate/drain_question.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/plural.h"
#include "check/running_programs.h"
#include "cmd/kubectl-stowage/check/check_reader.h"
#include "input/missing_input.h"

namespace stowage::kubectl {
namespace {

using drains::DrainOutcome;
using drains::WorkloadForecast;

// Returns "" if the scheduler is not installed.
std::string namespaceOfScheduler(const snapshot::Snapshot& snapshot) {
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (check::stowageComponentOf(*pod) == "scheduler") return pod->meta.ns.str();
  }
  return {};
}

// Returns what a drain does to a workload with the installed scheduler. `installed` was forecast
// with that scheduler's settings, but assumes the eviction webhook, which may be off.
DrainOutcome outcomeToday(const check::InstalledProgram& program,
                          const WorkloadForecast& installed) {
  const bool is_protected =
      program.start_first.enabled &&
      (program.serves_webhook || installed.cause == drains::DrainCause::kReleased);
  return is_protected ? installed.with_stowage : installed.without_stowage;
}

}  // namespace

DrainQuestion drainQuestionFor(const snapshot::Snapshot& snapshot, Session* session) {
  if (session == nullptr || namespaceOfScheduler(snapshot).empty()) return {};
  const auto api = session->connect();
  if (!api) return {};
  DrainQuestion question;
  const check::CheckInput input = CheckReader(**api).read(snapshot.taken, snapshot.objects);
  for (const check::InstalledProgram& program : input.programs) {
    if (program.component == "scheduler" && program.rebalancing &&
        (!question.installed || program.serves_webhook))
      question.installed = program;
  }
  if (question.installed && input.webhook_probe &&
      input.webhook_probe->result == check::WebhookProbe::Result::kFails)
    question.installed->serves_webhook = false;
  return question;
}

drains::DrainForecast forecastWithWebhook(const snapshot::Snapshot& snapshot,
                                          std::span<const base::Symbol> nodes) {
  return drains::forecastDrain(
      snapshot, drains::configForAllNamespaces(namespaceOfScheduler(snapshot)), nodes);
}

DrainReport answerDrain(const DrainQuestion& question, const snapshot::Snapshot& snapshot,
                        drains::DrainForecast& forecast) {
  DrainReport report;
  if (!question.installed) {
    forecast = forecastWithWebhook(snapshot);
    report.protects_less = std::ranges::any_of(forecast, &WorkloadForecast::isProtected);
    report.blocks_today =
        std::ranges::count(forecast, DrainOutcome::kBlocks, &WorkloadForecast::without_stowage) > 0;
    if (!namespaceOfScheduler(snapshot).empty())
      report.installation =
          "Stowage is installed, but its settings were not read. They may protect less.";
    return report;
  }
  const check::InstalledProgram& program = *question.installed;
  config::SchedulerConfig best = drains::configForAllNamespaces(program.ns);
  best.start_first.hold_timeout = program.start_first.hold_timeout;
  forecast = drains::forecastDrain(snapshot, best);
  const drains::DrainForecast installed = drains::forecastDrain(snapshot, program.drainSettings());
  std::vector<std::string> unprotected;
  for (std::size_t i = 0; i < forecast.size(); ++i) {
    const DrainOutcome today = outcomeToday(program, installed[i]);
    report.blocks_today |= today == DrainOutcome::kBlocks;
    if (forecast[i].isProtected() && today != DrainOutcome::kUp)
      unprotected.push_back(forecast[i].key());
  }
  report.protects_less = !unprotected.empty();
  if (report.protects_less) {
    report.installation =
        fmt::format("As it is installed, Stowage protects {} less, because {}: {}.",
                    base::counted(unprotected.size(), "workload"),
                    !program.start_first.enabled ? "startFirst is off"
                    : !program.serves_webhook    ? "the eviction webhook is off or does not work"
                                                 : "allNamespaces is off",
                    input::firstFewNames(unprotected));
  }
  return report;
}

}  // namespace stowage::kubectl
