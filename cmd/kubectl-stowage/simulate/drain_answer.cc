#include "cmd/kubectl-stowage/simulate/drain_answer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "base/plural.h"
#include "drains/forecast_text.h"
#include "shell/command.h"

namespace stowage::kubectl {
namespace {

using drains::DrainCause;
using drains::DrainForecast;
using drains::DrainOutcome;
using drains::WorkloadForecast;

constexpr std::size_t kDrainReportLines = 38;
constexpr std::size_t kMaxNamesOfCause = 12;

struct CauseWords {
  const char* name;
  const char* title;
  const char* remedy;
};
// The rows are in the order of DrainCause. No remedy may suggest scaling a database or removing the
// Recreate strategy, because either change can corrupt data.
constexpr auto kCauseWords = std::to_array<CauseWords>({
    {"NoController", "No controller",
     "Use --force if an operator recreates these pods. Otherwise run them in a Deployment."},
    {"StuckPod", "A pod cannot finish terminating",
     "Repair its node or finalizer, or drain with --skip-wait-for-delete-timeout."},
    {"SeveralBudgets", "More than one budget", "Keep one for each pod."},
    {"StrictBudget", "The budget allows no eviction",
     "If an operator runs it, use its maintenance mode. Or relax the budget and accept the "
     "restart."},
    {"StrictBudget", "The budget of an operator allows no eviction",
     "Use the operator's maintenance mode."},
    {"BudgetOfPrimary", "A budget protects the primary",
     "Switch over first, unless an operator does that."},
    {"UnreadyPods", "The budget waits for unready pods", "Repair these pods first."},
    {"TiedToNode", "Tied to one node", "Upgrade that node in place, or move the workload first."},
    {"NoDeployment", "Single replica of a StatefulSet or operator",
     "Use its own replication, or plan for downtime."},
    {"OtherController", "Single replica of a Rollout or similar",
     "Add a replica and a budget if the program allows it."},
    {"NoSurge", "Recreate, or maxSurge 0", "A second pod is not wanted, so plan for downtime."},
    {"Volume", "The volume serves only one node", "Plan for downtime."},
    {"Quota", "A ResourceQuota is used up", "Raise it by one pod."},
    {"SpotNode", "Spot node with a short notice", "Run these on other nodes."},
    {"NotSelected", "In kube-system, or opted out",
     "Add a replica and a budget if the program allows it."},
    {"NoSecondPod", "No second pod may start", "See the reason with --details."},
    {"NoBudget", "Several replicas, but no budget keeps one, or their majority",
     "Add a PodDisruptionBudget with maxUnavailable: 1."},
    {"Job", "Running Job", "Let it finish first."},
    {"AlreadyDown", "No ready pod today", "Repair it first."},
    {"InputMissing", "The input lacks an owner, a claim or a status",
     "Run this on the live cluster, or save all objects."},
    {"Longhorn", "Longhorn lifts the budget unless the node has a volume's last replica",
     "Check that each volume has a healthy replica on another node."},
    {"Released", "Their budget would block the drain", ""},
    {"Held", "They would have an outage", ""},
    {"None", "", ""},
});
static_assert(kCauseWords.size() == static_cast<std::size_t>(DrainCause::kNone) + 1);

const CauseWords& wordsOf(DrainCause cause) {
  return kCauseWords.at(static_cast<std::size_t>(cause));
}

using Rows = std::vector<const WorkloadForecast*>;

Rows rowsWhere(const DrainForecast& forecast, bool (*matches)(const WorkloadForecast&)) {
  Rows rows;
  for (const WorkloadForecast& each : forecast) {
    if (matches(each)) rows.push_back(&each);
  }
  return rows;
}

// Returns, for example, "Running Job (2): shop/import, shop/report. Let it finish first."
std::string groupText(std::string_view title, Rows rows, std::string_view remedy,
                      std::size_t max_names, bool marks_timing) {
  std::ranges::stable_partition(rows, [](const auto* row) { return !row->depends_on_timing; });
  std::vector<std::string> names;
  for (const WorkloadForecast* row : rows) {
    if (names.size() == max_names) break;
    names.push_back(row->key() + (marks_timing && row->depends_on_timing ? "*" : ""));
  }
  const std::size_t more = rows.size() - names.size();
  return fmt::format("{} ({}): {}{}.{}{}", title, rows.size(), fmt::join(names, ", "),
                     more > 0 ? fmt::format(" and {} more", more) : "", remedy.empty() ? "" : " ",
                     remedy);
}

Section lostDataSection(const DrainForecast& forecast) {
  const Rows rows = rowsWhere(forecast, [](const auto& each) { return !each.lost_data.empty(); });
  if (rows.empty()) return {};
  return {.heading = "Lose data, also with Stowage",
          .has_title = true,
          .items = {groupText("Local data is lost", rows,
                              "If you need it, back it up or move it first.", rows.size(), false)},
          .shows_all_rows = true};
}

Section doubtSection(const DrainForecast& forecast, std::size_t max_names, bool details) {
  Section section{.heading = "Check before you drain", .has_title = true};
  const auto add = [&](const char* title, const Rows& rows, const char* remedy) {
    if (!rows.empty()) section.items.push_back(groupText(title, rows, remedy, max_names, false));
  };
  add(wordsOf(DrainCause::kLonghorn).title,
      rowsWhere(forecast, [](const auto& each) { return each.cause == DrainCause::kLonghorn; }),
      wordsOf(DrainCause::kLonghorn).remedy);
  add("Protection is doubtful, because an anti-affinity leaves no node for a second pod",
      rowsWhere(forecast, [](const auto& each) { return each.lacks_domain; }),
      "Make it preferred instead of required.");
  add("Protection is doubtful without a probe",
      rowsWhere(forecast, [](const auto& each) { return each.lacks_probe; }),
      "Add a readinessProbe.");
  // The observed start often includes an image pull or restarts on the day of the installation.
  if (!details) return section;
  add("The start takes longer than a hold lasts",
      rowsWhere(forecast, [](const auto& each) { return each.starts_slowly; }),
      "Raise startFirst.holdTimeout.");
  return section;
}

std::string whatBlocks(const DrainForecast& forecast) {
  std::set<std::string_view> causes;
  for (const WorkloadForecast& each : forecast) {
    if (each.without_stowage != DrainOutcome::kBlocks) continue;
    if (each.cause == DrainCause::kNoController)
      causes.insert("pods without a controller");
    else
      causes.insert(each.cause == DrainCause::kStuckPod ? "stuck pods" : "disruption budgets");
  }
  return fmt::format("{}", fmt::join(causes, " and "));
}

std::string otherHarmsText(const DrainForecast& forecast) {
  const std::size_t lost = countLostData(forecast);
  const std::size_t without = countOutcomes(forecast, &WorkloadForecast::without_stowage).blocks;
  const std::size_t with = countOutcomes(forecast, &WorkloadForecast::with_stowage).blocks;
  std::string text;
  if (lost > 0) text += fmt::format(" {} lose{} local data.", lost, lost == 1 ? "s" : "");
  if (without > 0)
    text += fmt::format(" The drain is blocked by {} ({}{}).", whatBlocks(forecast),
                        base::counted(without, "workload"),
                        with == without ? "" : fmt::format(", or {} with Stowage", with));
  return text;
}

std::string drainHeadline(const DrainForecast& forecast) {
  const std::size_t unknown = countOutcomes(forecast, &WorkloadForecast::with_stowage).unknown;
  const auto down =
      std::ranges::count(forecast, DrainCause::kAlreadyDown, &WorkloadForecast::cause);
  return fmt::format(
      "A drain of each node in turn {}{}.{}{}", drains::describeOutages(forecast),
      down > 0 ? fmt::format(", including {} that {} down already", down, down == 1 ? "is" : "are")
               : "",
      otherHarmsText(forecast),
      unknown > 0 ? fmt::format(" For {}, the input lacks objects.", unknown) : "");
}

std::string remarksOn(const WorkloadForecast& row) {
  std::vector<std::string> parts;
  if (!row.why.empty()) parts.push_back(row.why);
  if (row.depends_on_timing) parts.emplace_back("the outcome depends on timing");
  if (!row.lost_data.empty()) parts.push_back(row.lost_data);
  if (row.lacks_probe) parts.emplace_back("it has no probe");
  if (row.lacks_domain) parts.emplace_back("its anti-affinity leaves no node for a second pod");
  if (row.starts_slowly) parts.emplace_back("it starts more slowly than a hold lasts");
  return fmt::format("{}", fmt::join(parts, "; "));
}

Cell outcomeCell(DrainOutcome outcome) {
  constexpr std::array kTints = {Tint::kGood, Tint::kCare, Tint::kBad, Tint::kBad};
  return {nameOfOutcome(outcome), kTints.at(static_cast<std::size_t>(outcome))};
}

}  // namespace

const char* nameOfOutcome(DrainOutcome outcome) {
  constexpr std::array kNames = {"up", "unknown", "outage", "blocks"};
  return kNames.at(static_cast<std::size_t>(outcome));
}

const char* nameOfCause(DrainCause cause) { return wordsOf(cause).name; }

const char* remedyFor(DrainCause cause) { return wordsOf(cause).remedy; }

std::string drainSentence(const DrainForecast& forecast) {
  return fmt::format("A drain {}.{} See --drain.", drains::describeOutages(forecast),
                     otherHarmsText(forecast));
}

std::vector<Section> causeSections(const DrainForecast& forecast, std::size_t max_names,
                                   bool details) {
  constexpr std::array kHeadings = {"Only Stowage protects these", "Unknown with Stowage",
                                    "Have an outage, also with Stowage",
                                    "Block the drain, also with Stowage"};
  std::map<DrainOutcome, std::map<DrainCause, Rows>, std::greater<>> groups;
  for (const WorkloadForecast& each : forecast) {
    if (each.with_stowage != DrainOutcome::kUp || each.isProtected())
      groups[each.with_stowage][each.cause].push_back(&each);
  }
  std::vector<Section> sections = {lostDataSection(forecast)};
  for (const auto& [outcome, causes] : groups) {
    Section& section = sections.emplace_back(
        Section{.heading = kHeadings.at(static_cast<std::size_t>(outcome)), .has_title = true});
    for (const auto& [cause, rows] : causes)
      section.items.push_back(groupText(
          wordsOf(cause).title, rows, wordsOf(cause).remedy,
          outcome == DrainOutcome::kUp && !details ? (max_names + 1) / 2 : max_names, true));
  }
  const auto is_marked = [](const std::string& item) {
    return item.find('*') != std::string::npos;
  };
  for (Section& section : sections | std::views::reverse) {
    if (std::ranges::none_of(section.items, is_marked)) continue;
    section.closing_lines = {"* This outcome depends on timing."};
    break;
  }
  sections.push_back(doubtSection(forecast, max_names, details));
  std::erase_if(sections, [](const Section& each) { return each.empty(); });
  return sections;
}

Section workloadTable(const DrainForecast& forecast) {
  Rows rows = rowsWhere(forecast, [](const auto&) { return true; });
  std::ranges::stable_sort(rows, [](const auto* one, const auto* other) {
    return one->with_stowage != other->with_stowage ? one->with_stowage > other->with_stowage
                                                    : one->cause < other->cause;
  });
  Section section{.heading = "All workloads",
                  .columns = {"Workload", "Without Stowage", "With Stowage", "Why"},
                  .shows_all_rows = true};
  for (const WorkloadForecast* row : rows) {
    section.rows.push_back({row->kind.str() + " " + row->key(), outcomeCell(row->without_stowage),
                            outcomeCell(row->with_stowage), remarksOn(*row)});
  }
  return section;
}

Outline outlineOf(const DrainReport& report, const Answer& answer) {
  const DrainForecast& forecast = answer.forecast;
  Outline outline{drainHeadline(forecast), causeSections(forecast, kMaxNamesOfCause, true)};
  outline.sections.push_back(workloadTable(forecast));
  if (!report.installation.empty()) outline.lead.push_back(report.installation);
  outline.basis = {
      "It assumes a new node first, and no pause between drains. \"With Stowage\" means the "
      "eviction webhook for all namespaces."};
  shell::Command check = shell::kubectl("stowage check");
  for (const auto& [name, value] : answer.invocation.flags) {
    if (name == "--from") check.flag(name, value);
  }
  if (report.protects_less)
    outline.sections.push_back({.heading = "Next, see how to turn the webhook on",
                                .commands = {check.text()},
                                .has_title = true});
  return outline;
}

Outline shortDrainOutlineOf(const Answer& answer, const snapshot::Snapshot& snapshot) {
  Outline outline = outlineOf(answer, snapshot);
  outline.basis = {fmt::format("{} {} Add --details for each workload.",
                               inputSentence(snapshot, true), outline.basis.back())};
  std::vector<Section> next = outline.sections;
  std::erase_if(next, [](const Section& each) { return each.commands.empty(); });
  // Leave the notes out while measuring, so that long notes do not shorten the lists of workloads.
  std::vector<std::string> notes = std::exchange(outline.notes, {});
  for (std::size_t names = kMaxNamesOfCause; names > 0; --names) {
    outline.sections = causeSections(answer.forecast, names, false);
    outline.sections.insert(outline.sections.end(), next.begin(), next.end());
    if (screenLinesOf(outline) <= kDrainReportLines) break;
  }
  outline.notes = std::move(notes);
  return outline;
}

}  // namespace stowage::kubectl
