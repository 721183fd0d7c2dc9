#include "cmd/kubectl-stowage/simulate/saving_actions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/text.h"
#include "cmd/kubectl-stowage/simulate/amount_text.h"
#include "cmd/kubectl-stowage/simulate/sizing_answer.h"
#include "input/missing_input.h"
#include "shell/command.h"

namespace stowage::kubectl {
namespace {

using planning::Change;
using ActionKind = planning::Action::Kind;

struct ChangeWords {
  const char* name;
  const char* effect;  // It completes "if you", and {} stands for the affected workloads.
};
// The rows are in the order of planning::Change.
constexpr auto kChangeWords = std::to_array<ChangeWords>({
    {"start-first", "let replacement pods start first"},
    {"brief-outage", "allow a brief outage of {}"},
    {"preferences", "ignore scheduling preferences"},
    {"emptydir-data", "delete the emptyDir data of {}"},
    {"critical-pods", "restart critical pods of {}"},
    {"jobs", "lose the progress of {}"},
    {"headroom", "give up the spare capacity for a node failure"},
    {"zones", "give up the protection against a zone failure"},
    {"operator-pods", "restart pods of {}"},
    {"hostpath-data", "lose the hostPath data of {}"},
});

std::string joinedWithAnd(const std::vector<std::string>& parts) {
  std::string text;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (i > 0) text += i + 1 == parts.size() ? " and " : ", ";
    text += parts[i];
  }
  return text;
}

// Users must see whose data or database is at stake. Other workloads are only counted.
std::string effectOn(const std::set<std::string>& workloads, Change change) {
  std::string names = counted(workloads.size(), change == Change::kJobs ? "Job" : "workload");
  if (workloads.size() == 1 || change == Change::kHostPathData) {
    names = input::firstFewNames({workloads.rbegin(), workloads.rend()});
  } else if (change == Change::kEmptyDirData || change == Change::kOperatorPods) {
    names += " such as " + *workloads.rbegin();  // StatefulSets sort last.
  }
  return fmt::format(fmt::runtime(kChangeWords.at(static_cast<std::size_t>(change)).effect), names);
}

// Losses that a flag, a label or an annotation already permits are listed too.
std::vector<std::string> conditionsOfPlan(const planning::NextStep& plan) {
  std::vector<std::string> conditions;
  for (std::size_t i = 0; i < kChangeWords.size(); ++i) {
    const auto change = static_cast<Change>(i);
    const auto loss = planning::lossOf(change);
    std::set<std::string> workloads;
    for (const planning::PlannedLoss& each : plan.losses) {
      const bool is_claim = each.loss == planning::Loss::kHostPathClaim;
      if ((is_claim ? planning::Loss::kHostPath : each.loss) == loss)
        workloads.insert(snapshot::workloadNameOf(*each.pod));
    }
    if (change == Change::kEmptyDirData && !workloads.empty() && !plan.losesEmptyDirData()) {
      conditions.push_back("delete the temporary files of " +
                           counted(workloads.size(), "workload"));
      continue;
    }
    if (loss ? !workloads.empty() : std::ranges::count(plan.changes, change) > 0)
      conditions.push_back(effectOn(workloads, change));
  }
  return conditions;
}

std::vector<std::string> conditionsOfResizing(const planning::Action& action,
                                              const planning::RightSizing& sizing) {
  using planning::Recommendation;
  std::vector<std::string> conditions;
  for (const auto& [change, list] :
       {std::pair(Change::kBriefOutage, &Recommendation::outage_workloads),
        std::pair(Change::kEmptyDirData, &Recommendation::empty_dir_workloads),
        std::pair(Change::kHostPathData, &Recommendation::host_path_workloads)}) {
    std::set<std::string> workloads;
    for (const std::size_t i : action.pools) {
      const std::vector<std::string>& names = (*sizing.pools[i].recommended).*list;
      workloads.insert(names.begin(), names.end());
    }
    if (!workloads.empty()) conditions.push_back(effectOn(workloads, change));
  }
  if (!action.guarded_workloads.empty())
    conditions.push_back(effectOn(action.guarded_workloads, Change::kOperatorPods));
  std::size_t interrupted = 0;
  for (const std::size_t i : action.pools)
    interrupted += sizing.pools[i].recommended->interrupted_pods;
  if (interrupted > 0) conditions.push_back("lose the progress of " + counted(interrupted, "pod"));
  return conditions;
}

std::string ifYou(const std::vector<std::string>& conditions) {
  return conditions.empty() ? "" : " if you " + joinedWithAnd(conditions);
}

FlagValues flagsOfStep(const planning::NextStep& step) {
  const bool names_namespaces =
      !step.outage_namespaces.empty() && !step.outage_namespaces.contains(planning::kAllNamespaces);
  std::vector<std::string> allowed;
  for (const Change change : step.changes) {
    if (change != Change::kBriefOutage || !names_namespaces)
      allowed.emplace_back(nameOfChange(change));
  }
  FlagValues flags;
  if (!allowed.empty()) flags.emplace_back("--allow", fmt::format("{}", fmt::join(allowed, ",")));
  if (names_namespaces)
    flags.emplace_back("--allow-brief-outage",
                       fmt::format("{}", fmt::join(step.outage_namespaces, ",")));
  return flags;
}

std::string flagHint(const planning::NextStep& step) {
  std::vector<std::string> words;
  for (const auto& [name, value] : flagsOfStep(step))
    words.push_back(name + " " + shell::quoteWord(value));
  return words.empty() ? "" : fmt::format(" ({})", fmt::join(words, " "));
}

std::string howToResize(const planning::Action& action, const planning::RightSizing& sizing) {
  std::vector<std::string> names;
  bool has_warnings = false;
  bool overloads_memory = false;
  for (const std::size_t i : action.pools) {
    names.push_back(sizing.pools[i].name);
    has_warnings |= !sizing.pools[i].warnings.empty();
    overloads_memory |= sizing.pools[i].recommended->overloads_memory;
  }
  std::vector<std::string> conditions = conditionsOfResizing(action, sizing);
  if (overloads_memory)
    conditions.insert(conditions.begin(), "first raise memory requests that are too low");
  return fmt::format(" by {}{} ({}--right-size)",
                     names.size() == 1 ? resizingText(sizing.pools[action.pools.front()])
                                       : "resizing the pools " + input::firstFewNames(names),
                     ifYou(conditions), has_warnings ? "see the warnings of " : "");
}

std::string howToSave(const planning::Action& action, const Answer& answer) {
  if (action.kind == ActionKind::kResize) return howToResize(action, *answer.advice.sizing);
  const planning::NextStep& plan = action.plan;
  // The next command shows the flags of the first action, so a long list is not repeated.
  const bool has_command = std::holds_alternative<planning::Comparison>(answer.found) &&
                           plan.changes.size() > 1 &&
                           plan.changes == answer.advice.actions.front().plan.changes;
  std::string conditions = ifYou(conditionsOfPlan(plan)) + (has_command ? "" : flagHint(plan));
  if (!plan.changes.empty()) return conditions;
  const std::string nodes = counted(plan.freed.nodes, "node");
  if (action.kind == ActionKind::kDrain) return " by draining and removing " + nodes + conditions;
  return fmt::format(" by letting the rebalancer empty {}{}{}", nodes,
                     answer.invocation.has_own_prices ? " at your prices (--price-values)" : "",
                     conditions);
}

const char* installationSentence(const planning::Action& action) {
  if (!action.needs_stowage) return "This works without Stowage.";
  return action.kind == ActionKind::kDrain
             ? "This needs Stowage installed, or manual rollouts."
             : "This needs Stowage installed (docs/guides/savings.md).";
}

const char* overloadWarning(const planning::NextStep& plan) {
  return plan.overloads_cpu ? " Warning: at today's usage, this overloads the CPU of nodes." : "";
}

}  // namespace

const char* nameOfChange(Change change) {
  return kChangeWords.at(static_cast<std::size_t>(change)).name;
}

std::optional<Change> changeNamed(std::string_view name) {
  for (std::size_t i = 0; i < kChangeWords.size(); ++i) {
    if (base::lowerCase(base::trimmed(name)) == kChangeWords[i].name) return static_cast<Change>(i);
  }
  return std::nullopt;
}

std::string allChangeNames() {
  std::string names;
  for (const ChangeWords& each : kChangeWords)
    names.append(names.empty() ? "" : ", ").append(each.name);
  return names;
}

std::string actionSummary(const planning::Action& action, const Answer& answer) {
  const bool resizes = action.kind == ActionKind::kResize;
  const bool has_losses = resizes ? !conditionsOfResizing(action, *answer.advice.sizing).empty()
                                  : std::ranges::any_of(action.plan.losses, [](const auto& each) {
                                      return !planning::isHarmless(each.loss, *each.pod);
                                    });
  std::string text = resizes ? "by resizing " + counted(action.pools.size(), "node pool")
                             : fmt::format("by removing {} of {}", action.plan.freed.nodes,
                                           counted(savingOf(answer)->workers.nodes, "worker node"));
  if (has_losses) text += ", with the disruption that you have allowed";
  return text + (action.plan.overloads_cpu ? ", but that overloads the CPU of others" : "");
}

std::string actionSentences(const planning::Action& action, const Answer& answer) {
  const bool loses_data =
      action.risk == planning::Risk::kEmptyDirData || action.risk == planning::Risk::kHostPathData;
  return fmt::format("{} {}{}.{} {}", loses_data ? "Only if the data is expendable: save" : "Save",
                     Bill(answer).moneyAndShare(action.saved), howToSave(action, answer),
                     overloadWarning(action.plan), installationSentence(action));
}

Section actionSection(const std::vector<planning::Action>& actions, const Answer& answer) {
  Section section{.heading = "What you can do", .has_title = true, .is_numbered = true};
  if (actions.size() > 1) section.heading += " (these savings overlap, so do not add them up)";
  for (const planning::Action& action : actions)
    section.items.push_back(actionSentences(action, answer));
  return section;
}

std::string combinedSentence(const planning::NextStep& step, const Answer& answer) {
  return fmt::format("Combined, without resizing: save {}{}{}.{}",
                     Bill(answer).moneyAndShare(planning::amountOf(step.freed)),
                     ifYou(conditionsOfPlan(step)), flagHint(step), overloadWarning(step));
}

std::string previewCommand(const planning::Action& action, const Answer& answer) {
  const bool resizes = action.kind == ActionKind::kResize;
  shell::Command command = shell::kubectl("stowage simulate");
  command.flag(resizes ? "--right-size" : "--consolidate");
  for (const auto& [name, value] : flagsOfStep(action.plan)) command.flag(name, value);
  for (const auto& [name, value] : answer.invocation.flags) {
    // Each of the two questions refuses one flag of the other.
    if (name != (resizes ? "--policy" : "--instance-types")) command.flag(name, value);
  }
  return command.text();
}

}  // namespace stowage::kubectl
