#include "cmd/kubectl-stowage/simulate/saving_actions.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "base/plural.h"
#include "base/text.h"
#include "cmd/kubectl-stowage/simulate/saving_sentences.h"
#include "cmd/kubectl-stowage/simulate/sizing_answer.h"
#include "conventions/capacity_labels.h"
#include "explain/object_text.h"

namespace stowage::kubectl {
namespace {

using planning::Change;

struct ChangeWords {
  const char* name;
  std::string_view flag;
  const char* effect;  // completes "if you ..."; {} stands for the workloads concerned
};
// In the order of planning::Change.
constexpr auto kChangeWords = std::to_array<ChangeWords>({
    {"start-first", "--start-first", "let replacement pods start first"},
    {"brief-outage", "--allow-brief-outage", "allow a brief outage of {}"},
    {"preferences", "--relax", "ignore scheduling preferences"},
    {"emptydir-data", "--allow", "delete the emptyDir data of {}"},
    {"critical-pods", "--allow", "restart critical pods of {}"},
    {"jobs", "--allow", "lose the progress of {}"},
    {"headroom", "--relax", "give up the spare capacity for a node failure"},
    {"zones", "--relax", "give up the protection against a zone failure"},
    {"operator-pods", "--allow", "restart pods of {}"},
    {"hostpath-data", "--allow", "lose the hostPath data of {}"},
});

const ChangeWords& wordsOfChange(Change change) {
  return kChangeWords.at(static_cast<std::size_t>(change));
}

std::string effectOfChange(Change change, const planning::NextStep& step) {
  std::set<std::string> workloads;
  for (const planning::PlannedLoss& each : step.losses) {
    if (each.loss == planning::lossOf(change))
      workloads.insert(snapshot::workloadNameOf(*each.pod));
  }
  if (workloads.empty() && planning::lossOf(change)) return {};
  // Users must see whose data or database is at stake. Other workloads are only counted.
  const bool is_grave = change == Change::kEmptyDirData || change >= Change::kOperatorPods;
  std::string names = base::counted(workloads.size(), change == Change::kJobs ? "Job" : "workload");
  if (is_grave && workloads.size() > 2) {
    names += " such as " + *workloads.rbegin();  // StatefulSets sort last
  } else if (is_grave || (workloads.size() == 1 && step.changes.size() == 1)) {
    names = fmt::format("{}", fmt::join(workloads, " and "));
  }
  return fmt::format(fmt::runtime(wordsOfChange(change).effect), names);
}

std::string flagsOfStep(const planning::NextStep& step) {
  std::map<std::string_view, std::vector<std::string>> values;
  for (const Change change : step.changes) {
    std::vector<std::string>& own = values[wordsOfChange(change).flag];
    if (change == Change::kBriefOutage) {
      own.assign(step.outage_namespaces.begin(), step.outage_namespaces.end());
    } else if (change != Change::kStartFirst) {
      own.emplace_back(nameOfChange(change));
    }
  }
  std::string flags;
  for (const auto& [flag, own] : values) {
    flags.append(flags.empty() ? "" : " ").append(flag);
    if (!own.empty())
      flags += explain::shellCommand(" {}", {fmt::format("{}", fmt::join(own, ","))});
  }
  return flags;
}

// The plan and the rebalancer give up nothing, so they rank before every change.
int harmOfChange(Change change) { return 2 + static_cast<int>(change); }

SavingAction resizingAction(const planning::RightSizing& sizing) {
  std::vector<std::string> pools;
  std::size_t with_data = 0;
  std::size_t warnings = 0;
  bool needs_stowage = false;
  for (const planning::PoolSizing& pool : sizing.pools) {
    if (!pool.recommended) continue;
    pools.push_back(sizingSummary(pool));
    with_data += pool.recommended->lost_data.size();
    warnings += pool.warnings.size();
    needs_stowage |= !pool.recommended->fits_with_kube_scheduler;
  }
  std::string how =
      fmt::format("by resizing {}. This restarts every pod including single replicas",
                  pools.size() == 1 ? pools.front() : base::counted(pools.size(), "pool"));
  if (needs_stowage)
    how += with_data > 0 ? ", needs Stowage's scheduler" : " and needs Stowage's scheduler";
  if (with_data > 0)
    how += " and loses the emptyDir or hostPath data of " + base::counted(with_data, "workload");
  how += warnings == 0
             ? " (--right-size)"
             : fmt::format(" (--right-size shows {})", base::counted(warnings, "warning"));
  return {sizing.saved_cost, how, "--right-size",
          harmOfChange(with_data > 0 ? Change::kCriticalPods : Change::kPreferences)};
}

}  // namespace

const char* nameOfChange(Change change) { return wordsOfChange(change).name; }

std::optional<planning::Loss> allowedLossNamed(std::string_view name) {
  for (std::size_t i = 0; i < kChangeWords.size(); ++i) {
    if (kChangeWords[i].flag == "--allow" &&
        base::lowerCase(base::trimmed(name)) == kChangeWords[i].name)
      return planning::lossOf(static_cast<Change>(i));
  }
  return std::nullopt;
}

SavingAction actionOf(const planning::NextStep& step) {
  std::vector<std::string> effects;
  for (const Change change : step.changes) {
    if (std::string effect = effectOfChange(change, step); !effect.empty())
      effects.push_back(std::move(effect));
  }
  std::string how = effects.empty() ? "with a different plan" : "if you";
  for (std::size_t i = 0; i < effects.size(); ++i) {
    if (i > 0) how += i + 1 == effects.size() ? " and" : ",";
    how += " " + effects[i];
  }
  const std::string flags = flagsOfStep(step);
  return {.saves = step.freed.cost,
          .how = fmt::format("{} ({})", how, flags),
          .flags = "--consolidate " + flags,
          .harm = harmOfChange(step.changes.back()),
          .overloads_cpu = step.overloads_cpu,
          .allows_outage = !step.outage_namespaces.empty()};
}

std::vector<SavingAction> savingActionsOf(const Answer& answer) {
  const planning::Saving& saving = *savingOf(answer);
  const bool loses_data =
      std::ranges::any_of(saving.losses, planning::isOfData, &planning::PlannedLoss::loss);
  std::vector<SavingAction> actions;
  if (std::holds_alternative<planning::Comparison>(answer.found) && saving.freed.nodes > 0)
    actions.push_back({.saves = saving.freed.cost,
                       .how = "by draining and removing " +
                              base::counted(saving.freed.nodes, "node") +
                              (loses_data ? ", which loses emptyDir or hostPath data" : ""),
                       .flags = "--consolidate",
                       .overloads_cpu = saving.overloads_cpu});
  if (const RebalancerEstimate& automatic = answer.advice.rebalancer;
      automatic.autoscaler.empty() && planning::savesMore(automatic.freed, saving.freed)) {
    const std::string condition = answer.invocation.has_own_prices
                                      ? "if you give it the same prices (--price-values)"
                                      : "which chooses the node of each moved pod";
    actions.push_back({.saves = automatic.freed.cost,
                       .how = "with Stowage's rebalancer (docs/guides/savings.md), " + condition,
                       .flags = "--consolidate",
                       .harm = 1,
                       .overloads_cpu = automatic.overloads_cpu});
  }
  for (const planning::NextStep& step : answer.advice.next_steps.smallest)
    actions.push_back(actionOf(step));
  if (const auto& sizing = answer.advice.sizing; sizing && sizing->saved_cost > 0)
    actions.push_back(resizingAction(*sizing));
  for (SavingAction& action : actions) {
    if (action.overloads_cpu) action.harm += harmOfChange(Change::kHostPathData);
  }
  std::ranges::stable_sort(actions, std::greater(), &SavingAction::saves);
  return actions;
}

std::vector<std::string> actionSentences(const std::vector<SavingAction>& actions,
                                         const Answer& answer) {
  const auto sentence = [&](const SavingAction& action) {
    return fmt::format(
        "{} {}.{}", moneyText(action.saves, *savingOf(answer), answer.unit), action.how,
        action.overloads_cpu ? " Warning: at today's usage, this overloads the CPU of nodes." : "");
  };
  std::vector<std::string> lines;
  for (const SavingAction& action : actions)
    lines.push_back(fmt::format("{}. Save {}", lines.size() + 1, sentence(action)));
  const auto& together = answer.advice.next_steps.together;
  if (together)
    lines.push_back("Combined, without resizing: save " + sentence(actionOf(*together)));
  if (std::ranges::any_of(actions, &SavingAction::allows_outage) ||
      (together && !together->outage_namespaces.empty()))
    lines.push_back(fmt::format("To allow outages in a namespace, label it {}=true.",
                                conventions::kAllowBriefOutageLabel));
  if (!answer.advice.sizing && savingOf(answer)->workers.nodes > 0)
    lines.emplace_back("Run --right-size to see whether other node sizes would cost less.");
  return lines;
}

std::string simulateCommandWith(const std::string& flags, const Answer& answer) {
  return "kubectl stowage simulate " + flags + answer.invocation.flags;
}

}  // namespace stowage::kubectl
