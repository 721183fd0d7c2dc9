#include "cmd/kubectl-stowage/explain/explanation_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/one_line.h"
#include "cmd/kubectl-stowage/table.h"
#include "explain/object_text.h"
#include "shell/command.h"

namespace stowage::kubectl {

namespace {

using explain::Explanation;
using explain::Outcome;

constexpr std::string_view kIndent = "  ";

Tint tintOf(Outcome outcome) {
  switch (outcome) {
    case Outcome::kPlaced:
    case Outcome::kFits:
    case Outcome::kEnded:
      return Tint::kGood;
    case Outcome::kPreempts:
    case Outcome::kGated:
      return Tint::kCare;
    case Outcome::kFitsNowhere:
    case Outcome::kNoScheduler:
      break;
  }
  return Tint::kBad;
}

std::string heading(std::string_view text, bool colours) {
  return "\n" + painted(text, Tint::kHead, colours) + "\n";
}

// Each proposal is a paragraph: what to change, the command, and where the pod then runs.
std::string proposalList(const Explanation& explanation, bool colours) {
  if (explanation.proposals.empty()) return {};
  std::string text =
      heading("Any of these changes makes the pod schedulable (tested in a simulation):", colours);
  std::size_t number = 0;
  for (const explain::Proposal& proposal : explanation.proposals) {
    std::string lead = fmt::format("{}{}. ", kIndent, ++number);
    for (const explain::Step& step : proposal.steps) {
      text += lead + base::oneLine(step.text) + "\n";
      lead.assign(lead.size(), ' ');
      if (!step.command.empty()) text += lead + kIndent.data() + base::oneLine(step.command) + "\n";
    }
    text +=
        fmt::format("{}-> the pod then fits on {}\n", lead, base::oneLine(proposal.node.view()));
  }
  return text;
}

std::string gangTable(const Explanation& explanation, bool colours) {
  if (!explanation.gang) return {};
  const scheduling::GangFinding& gang = *explanation.gang;
  const bool tried = !gang.inspected.empty() || gang.fitting > 0;
  Table table({"GANG", "PODS", "MINIMUM", "BOUND", "WOULD FIT", "DOMAIN"});
  table.add({gang.name.str(), std::to_string(gang.members),
             gang.min_count == 0 ? "" : std::to_string(gang.min_count), std::to_string(gang.placed),
             tried ? std::to_string(gang.fitting) : "", gang.domain});
  std::string text = "\n" + table.text("", colours);
  if (!gang.inspected.empty() && !explanation.groups.empty())
    text += fmt::format("\nThe nodes for {}, after the earlier members of its gang are placed:\n",
                        base::oneLine(gang.inspected.view()));
  return text;
}

std::string reasonTable(const Explanation& explanation, bool colours) {
  if (explanation.groups.empty()) return {};
  Table table({"NODES", "REASON", "NEAREST"});
  for (const explain::ReasonGroup& group : explanation.groups) {
    std::vector<std::string> nearest;
    for (const explain::NearMiss& miss : group.nearest)
      nearest.push_back(miss.detail.empty()
                            ? miss.node.str()
                            : fmt::format("{} ({})", miss.node.view(), miss.detail));
    // Each node gets its own row, so that lines stay short.
    for (std::size_t i = 0; i < std::max<std::size_t>(nearest.size(), 1); ++i)
      table.add({i > 0 ? std::string(" ") : std::to_string(group.nodes),
                 i > 0 ? std::string(" ") : fmt::format("{}", fmt::join(group.reasons, ", ")),
                 i < nearest.size() ? nearest[i] : std::string()});
  }
  return "\n" + table.text("", colours);
}

std::string deviceTable(const Explanation& explanation, bool colours) {
  Table table({"DEVICES OF", "REQUEST", "CLASS", "COUNT", "MATCHING", "TAINTED", "IN USE", "FREE"});
  bool any = false;
  for (const explain::ReasonGroup& group : explanation.groups) {
    for (const explain::NearMiss& miss : group.nearest) {
      for (const auto& [request, device_class, asked, counts] : miss.devices) {
        any = true;
        table.add({miss.node.str(), request, device_class.str(),
                   asked ? std::to_string(*asked) : "all", std::to_string(counts.matching),
                   std::to_string(counts.tainted), std::to_string(counts.in_use),
                   std::to_string(counts.free)});
      }
    }
  }
  return any ? "\n" + table.text("", colours) : std::string();
}

std::string capacityTable(const Explanation& explanation, bool colours) {
  if (explanation.free_capacity.empty()) return {};
  Table table({"RESOURCE", "REQUESTED", "LARGEST FREE BLOCK", "FREE IN SUM"});
  for (const explain::FreeCapacity& each : explanation.free_capacity) {
    const std::string largest = explain::amountText(each.resource, each.largest);
    table.add({each.resource.str(), explain::amountText(each.resource, each.asked),
               each.largest_on.empty() ? largest
                                       : fmt::format("{} on {}", largest, each.largest_on.view()),
               explain::amountText(each.resource, each.sum)});
  }
  return "\n" + table.text("", colours);
}

std::string verdictTable(const Explanation& explanation, bool colours) {
  Table table = Table::withoutHead();
  bool any = false;
  const auto add = [&](const char* name, const std::optional<explain::HelpVerdict>& given) {
    if (!given) return;
    any = true;
    table.add(
        {name,
         Cell(given->helps ? "helps" : "does not help", given->helps ? Tint::kGood : Tint::kPlain),
         given->text});
  };
  add("Preemption", explanation.preemption);
  add("Autoscaler", explanation.autoscaler);
  add("Quota", explanation.quota);
  return any ? "\n" + table.text("", colours) : std::string();
}

std::string scoreTable(const Explanation& explanation, bool colours) {
  if (explanation.ranking.empty() || explanation.scores.empty()) return {};
  std::vector<std::string> names = {"SCORES OF", "TOTAL"};
  for (const explain::ScorePart& part : explanation.scores) names.push_back(part.plugin);
  Table table(names);
  for (const explain::ScoredNode& node : explanation.ranking) {
    std::vector<Cell> row = {node.node.str(), std::to_string(node.total)};
    for (const std::int64_t points : node.points) row.emplace_back(std::to_string(points));
    table.add(std::move(row));
  }
  return "\n" + table.text("", colours);
}

std::string basisOf(const explain::InputSummary& input) {
  return fmt::format("\nBased on {} and {}{}{}.\n", explain::counted(input.nodes, "node"),
                     explain::counted(input.pods, "pod"), input.source.empty() ? "" : " of ",
                     base::oneLine(input.source));
}

}  // namespace

std::string explanationText(const Explanation& explanation, bool colours) {
  std::string text =
      painted(base::oneLine(explanation.sentence) + ".", tintOf(explanation.outcome), colours) +
      "\n";
  if (!explanation.selected.empty()) text += base::oneLine(explanation.selected) + "\n";
  if (!explanation.judged_by.empty())
    text += fmt::format("These answers follow {}.\n", base::oneLine(explanation.judged_by));
  text += proposalList(explanation, colours) + gangTable(explanation, colours) +
          reasonTable(explanation, colours) + deviceTable(explanation, colours) +
          capacityTable(explanation, colours) + verdictTable(explanation, colours) +
          scoreTable(explanation, colours);
  if (!explanation.notes.empty()) text += "\n";
  for (const std::string& note : explanation.notes) text += base::oneLine(note) + "\n";
  return explanation.input ? text + basisOf(*explanation.input) : text;
}

std::string pendingPodsText(const explain::PendingPods& list, bool colours) {
  const std::string where = list.ns.empty() ? "" : " in namespace " + base::oneLine(list.ns);
  if (list.pods.empty()) {
    std::string text = "No pod is pending" + where;
    const auto serious_gap =
        std::ranges::find(list.input.missing, snapshot::MissingInput::Effect::kNoAnswer,
                          &snapshot::MissingInput::effect);
    if (serious_gap != list.input.missing.end())
      text += ", but this answer may be wrong: " + base::oneLine(serious_gap->message);
    return text + (list.ns.empty() ? ".\n" : ". -A lists all namespaces.\n") + basisOf(list.input);
  }
  std::string text = fmt::format(
      "{} pending{}:\n",
      explain::counted(list.pods.size(), "pod") + (list.pods.size() == 1 ? " is" : " are"), where);
  // A Table is not used here, because it would cut off long reasons.
  std::vector<std::string> names;
  std::size_t width = 0;
  for (const explain::PendingPod& pod : list.pods) {
    names.push_back(base::oneLine(pod.ns.str() + "/" + pod.name.str()));
    width = std::max(width, names.back().size());
  }
  constexpr std::size_t kMaxNameWidth = 64;
  for (std::size_t i = 0; i < names.size(); ++i)
    text += fmt::format(
        "{}{:<{}}  {}\n", kIndent, names[i], std::min(width, kMaxNameWidth),
        painted(base::oneLine(list.pods[i].reason), tintOf(list.pods[i].outcome), colours));
  return text + "\n" + shell::kubectl("stowage explain NAMESPACE/POD").text() +
         " shows what would help.\n" + basisOf(list.input);
}

}  // namespace stowage::kubectl
