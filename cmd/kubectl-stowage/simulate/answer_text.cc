// Answers of simulations as tables for people.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "cmd/kubectl-stowage/simulate/question.h"
#include "cmd/kubectl-stowage/view/table.h"

namespace stowage::kubectl {
namespace {

// Rows of a table that grows with the cluster; -o json has all of them.
constexpr std::size_t kMostRows = 40;

std::string podKey(const kubeapi::Pod& pod) { return kubeapi::objectKey(pod.meta); }

std::string amountOf(std::size_t count, const char* one, const char* many) {
  return fmt::format("{} {}", count, count == 1 ? one : many);
}
std::string pods(std::size_t count) { return amountOf(count, "pod", "pods"); }
std::string nodes(std::size_t count) { return amountOf(count, "node", "nodes"); }

std::string unshown(std::size_t rows) {
  return rows <= kMostRows ? ""
                           : fmt::format("... and {} more: -o json shows all\n", rows - kMostRows);
}

// A pod that is too large for every node waits for the same reason with each policy.
std::string whyPodsWait(const simulation::Comparison& comparison) {
  std::vector<std::pair<std::string, std::vector<std::string>>> reasons;  // with their policies
  for (const simulation::Occupation& each : comparison.occupations) {
    if (each.example.empty()) continue;
    const auto same = std::find_if(reasons.begin(), reasons.end(),
                                   [&](const auto& known) { return known.first == each.example; });
    if (same == reasons.end()) {
      reasons.push_back({each.example, {each.title}});
    } else {
      same->second.push_back(each.title);
    }
  }
  const std::size_t policies = comparison.occupations.size() - 1;  // without today's
  std::string text;
  for (const auto& [why, titles] : reasons) {
    const std::string who = titles.size() > 1 && titles.size() == policies
                                ? "Every policy"
                                : fmt::format("{}", fmt::join(titles, "; "));
    text += fmt::format("\n{}: a pod waits: {}\n", who, why);
  }
  return text;
}

std::string describeAnswer(const simulation::Comparison& comparison, bool colours) {
  std::string text = fmt::format(
      "{}. The scheduler reschedules {} with each policy. DaemonSet pods and static "
      "pods that stay on their nodes: {}.\n\n",
      nodes(comparison.nodes), pods(comparison.rescheduled), comparison.stay);
  Table table({"POLICY", "NODES IN USE", "EMPTY", "CORES IN USE", "COST IN USE", "PODS WAITING"});
  for (const simulation::Occupation& each : comparison.occupations) {
    table.add({each.title,
               std::to_string(each.nodes_in_use),
               std::to_string(comparison.nodes - each.nodes_in_use),
               fmt::format("{:.0f}", each.cores_in_use),
               fmt::format("{:.2f}", each.cost_in_use),
               {std::to_string(each.waiting), each.waiting > 0 ? Tint::kCare : Tint::kPlain}});
  }
  text += table.text("", colours);
  text +=
      "\nCost is cores + GiB / 8 + 32 for each GPU, unless --config or a snapshot has prices.\n";
  if (comparison.not_simulated > 0) text += "\n" + notSimulatedText(comparison) + "\n";
  return text + whyPodsWait(comparison);
}

std::string moreText(const simulation::Fit& fit) {
  if (fit.counts_copies)
    return fmt::format("{}{} more of all of them together fit.\n",
                       fit.more_than_that ? "At least " : "", fit.more);
  return fmt::format("{}{} more fit.\n", fit.more_than_that ? "At least " : "", fit.more);
}

std::string preemptionText(const simulation::Fit& fit) {
  if (fit.preempted.empty()) return "Preemption does not help.\n";
  std::string text =
      fmt::format("With preemption {} of them {} no node, and {} would be deleted:\n",
                  fit.unplaced_after_preemption,
                  fit.unplaced_after_preemption == 1 ? "has" : "have", pods(fit.preempted.size()));
  for (std::size_t i = 0; i < std::min(fit.preempted.size(), kMostRows); ++i)
    text += "  " + podKey(*fit.preempted[i]) + "\n";
  return text + unshown(fit.preempted.size());
}

std::string describeAnswer(const simulation::Fit& fit, bool colours) {
  std::map<base::Symbol, std::size_t> by_node;
  std::map<std::string, std::size_t> by_reason;
  for (const simulation::PodResult& pod : fit.pods)
    pod.node.empty() ? ++by_reason[pod.message] : ++by_node[pod.node];
  std::string text = fmt::format("{} of {} pods fit, on {}.\n", fit.pods.size() - fit.unplaced,
                                 fit.pods.size(), nodes(by_node.size()));
  if (fit.counted_more) text += moreText(fit);
  for (const auto& [reason, count] : by_reason)
    text += fmt::format("{} wait{}: {}\n", pods(count), count == 1 ? "s" : "", reason);
  if (fit.unplaced > 0) text += preemptionText(fit);
  if (by_node.empty()) return text;
  Table table({"NODE", "PODS"});
  std::size_t rows = 0;
  for (const auto& [node, count] : by_node) {
    if (++rows <= kMostRows) table.add({node.str(), std::to_string(count)});
  }
  return text + "\n" + table.text("", colours) + unshown(rows);
}

void addMoves(const std::vector<simulation::Move>& moves, Table& table, std::size_t& rows) {
  for (const simulation::Move& move : moves) {
    if (++rows > kMostRows) continue;
    table.add({podKey(*move.pod), move.from.str(),
               move.to.empty() ? Cell("none: " + move.why, Tint::kBad) : Cell(move.to.str())});
  }
}

std::string describeAnswer(const simulation::Removal& removal, bool colours) {
  std::string text = fmt::format("{} of {} pods that have to move find another node.\n",
                                 removal.moves.size() - removal.unplaced, removal.moves.size());
  if (!removal.obstacles.empty()) {
    text += fmt::format("A drain would stop at {}:\n", pods(removal.obstacles.size()));
    Table table({"POD", "NODE", "WHY"});
    std::size_t rows = 0;
    for (const simulation::Obstacle& each : removal.obstacles) {
      if (++rows <= kMostRows)
        table.add({podKey(*each.pod), each.pod->spec.node_name.str(), {each.why, Tint::kCare}});
    }
    text += table.text("  ", colours) + unshown(rows);
  }
  if (removal.moves.empty()) return text;
  // Pods without a node first: they are why one asks.
  std::vector<simulation::Move> moves = removal.moves;
  std::stable_partition(moves.begin(), moves.end(),
                        [](const simulation::Move& move) { return move.to.empty(); });
  Table table({"POD", "FROM", "TO"});
  std::size_t rows = 0;
  addMoves(moves, table, rows);
  return text + "\n" + table.text("", colours) + unshown(rows);
}

std::string describeAnswer(const simulation::RemovalPlan& plan, bool colours) {
  std::string text = fmt::format("{} of {} can go; {} find{} another node.\n", plan.steps.size(),
                                 nodes(plan.steps.size() + plan.kept.size()), pods(plan.moves),
                                 plan.moves == 1 ? "s" : "");
  if (!plan.steps.empty()) {
    text += "Cordon all of them first, then drain them in this order:\n\n";
    Table table({"NODE", "PODS THAT MOVE"});
    std::size_t rows = 0;
    for (const auto& step : plan.steps) {
      if (++rows <= kMostRows) table.add({step.node.str(), std::to_string(step.moves.size())});
    }
    text += table.text("", colours) + unshown(rows);
  }
  std::map<std::string, std::pair<std::size_t, std::string>> reasons;  // with an example
  for (const auto& kept : plan.kept) {
    // The reasons of different pods are alike behind their names.
    const std::size_t name = kept.why.starts_with("pod ") ? kept.why.find(": ") : std::string::npos;
    auto& [count, example] =
        reasons[name == std::string::npos ? kept.why : kept.why.substr(name + 2)];
    if (++count == 1) example = kept.node.str();
  }
  if (reasons.empty()) return text;
  Table table({"NODES THAT STAY", "SUCH AS", "WHY"});
  for (const auto& [why, nodes] : reasons)
    table.add({std::to_string(nodes.first), nodes.second, why});
  return text + "\n" + table.text("", colours);
}

}  // namespace

std::string notSimulatedText(const simulation::Comparison& comparison) {
  return fmt::format(
      "Running pods that cannot be simulated keep their nodes in use: {}, such as {}.",
      comparison.not_simulated, comparison.example);
}

std::string answerText(const Answer& answer, bool colours) {
  return std::visit([&](const auto& each) { return describeAnswer(each, colours); }, answer);
}

}  // namespace stowage::kubectl
