// Answers of simulations as one page with drawings.
#include <fmt/format.h>

#include <algorithm>
#include <unordered_set>

#include "base/text.h"
#include "cmd/kubectl-stowage/simulate/html_page.h"
#include "cmd/kubectl-stowage/simulate/question.h"

namespace stowage::kubectl {
namespace {

using simulation::NodeLoad;

constexpr std::size_t kMostPageRows = 500;
constexpr std::size_t kCurvePoints = 200;
constexpr const char* kFullness =
    "How full each node is: the largest share of cpu, memory or an extended resource that its pods "
    "request";

std::vector<HeatCell> cellsOf(const std::vector<NodeLoad>& loads,
                              const std::unordered_set<base::Symbol>& marked = {}) {
  std::vector<HeatCell> cells;
  cells.reserve(loads.size());
  for (const NodeLoad& load : loads)
    cells.push_back({load.node.str(), load.fullest, load.pods == 0, marked.contains(load.node)});
  return cells;
}

// As many points as a curve can show, the first and the last among them.
std::vector<double> sampled(const std::vector<double>& values) {
  if (values.size() <= kCurvePoints) return values;
  std::vector<double> points(kCurvePoints);
  for (std::size_t i = 0; i < kCurvePoints; ++i)
    points[i] = values[i * (values.size() - 1) / (kCurvePoints - 1)];
  return points;
}

Curve fullnessCurve(const simulation::Occupation& occupation) {
  std::vector<double> shares;
  for (const NodeLoad& load : occupation.loads) shares.push_back(load.pods == 0 ? 0 : load.fullest);
  std::sort(shares.rbegin(), shares.rend());
  return {occupation.title, sampled(shares)};
}

using Rows = std::vector<std::vector<std::string>>;

void showMoves(HtmlPage& page, const std::vector<simulation::Move>& moves) {
  if (moves.empty()) return;
  Rows rows;
  for (std::size_t i = 0; i < std::min(moves.size(), kMostPageRows); ++i) {
    const simulation::Move& move = moves[i];
    rows.push_back({kubeapi::objectKey(move.pod->meta), move.from.str(),
                    move.to.empty() ? "none: " + move.why : move.to.str()});
  }
  page.heading("Pods that move").table({"Pod", "From", "To"}, rows);
  if (moves.size() > kMostPageRows)
    page.paragraph(fmt::format("... and {} more", moves.size() - kMostPageRows));
}

void showAnswer(HtmlPage& page, const simulation::Comparison& comparison,
                const simulation::Snapshot& /*snapshot*/) {
  page.paragraph(fmt::format(
      "The scheduler reschedules {} pods on {} nodes with each policy. DaemonSet pods and static "
      "pods that stay on their nodes: {}.",
      comparison.rescheduled, comparison.nodes, comparison.stay));
  if (comparison.not_simulated > 0) page.paragraph(notSimulatedText(comparison));
  Rows rows;
  std::vector<Curve> curves;
  for (const auto& each : comparison.occupations) {
    rows.push_back({each.title, std::to_string(each.nodes_in_use),
                    std::to_string(comparison.nodes - each.nodes_in_use),
                    fmt::format("{:.0f}", each.cores_in_use),
                    fmt::format("{:.2f}", each.cost_in_use), std::to_string(each.waiting)});
    curves.push_back(fullnessCurve(each));
  }
  page.table({"Policy", "Nodes in use", "Empty", "Cores in use", "Cost in use", "Pods waiting"},
             rows);
  page.curves("How full the nodes are, the fullest on the left", "nodes", "full", curves);
  for (const auto& each : comparison.occupations)
    page.heading(each.title).heatMap(kFullness, cellsOf(each.loads));
}

void showAnswer(HtmlPage& page, const simulation::Fit& fit, const simulation::Snapshot& snapshot) {
  std::unordered_set<base::Symbol> used;
  Rows rows;
  for (const auto& result : fit.pods) {
    if (!result.node.empty()) used.insert(result.node);
    if (rows.size() < kMostPageRows)
      rows.push_back({kubeapi::objectKey(result.pod->meta),
                      result.node.empty() ? "none: " + result.message : result.node.str()});
  }
  page.paragraph(
      fmt::format("{} of {} pods fit.", fit.pods.size() - fit.unplaced, fit.pods.size()));
  if (fit.counted_more)
    page.paragraph(fmt::format("{}{} more {}fit.", fit.more_than_that ? "At least " : "", fit.more,
                               fit.counts_copies ? "of all of them together " : ""));
  page.heatMap(kFullness, cellsOf(simulation::occupationToday(snapshot).loads, used),
               "gets new pods");
  page.heading("Pods").table({"Pod", "Node"}, rows);
}

void showAnswer(HtmlPage& page, const simulation::Removal& removal,
                const simulation::Snapshot& snapshot) {
  page.paragraph(fmt::format("{} of {} pods that have to move find another node.",
                             removal.moves.size() - removal.unplaced, removal.moves.size()));
  if (!removal.obstacles.empty()) {
    Rows rows;
    for (const auto& each : removal.obstacles) {
      if (rows.size() < kMostPageRows)
        rows.push_back(
            {kubeapi::objectKey(each.pod->meta), each.pod->spec.node_name.str(), each.why});
    }
    page.heading("A drain would stop at these pods").table({"Pod", "Node", "Why"}, rows);
  }
  std::unordered_set<base::Symbol> going;
  for (const auto& move : removal.moves) going.insert(move.from);
  page.heatMap(kFullness, cellsOf(simulation::occupationToday(snapshot).loads, going),
               "is removed");
  showMoves(page, removal.moves);
}

void showAnswer(HtmlPage& page, const simulation::RemovalPlan& plan,
                const simulation::Snapshot& snapshot) {
  page.paragraph(fmt::format("{} of {} nodes can go. {} pods find another node.", plan.steps.size(),
                             plan.steps.size() + plan.kept.size(), plan.moves));
  std::unordered_set<base::Symbol> going;
  std::vector<double> moved;
  std::vector<simulation::Move> moves;
  Rows rows;
  for (const auto& step : plan.steps) {
    going.insert(step.node);
    moves.insert(moves.end(), step.moves.begin(), step.moves.end());
    moved.push_back(
        plan.moves == 0 ? 0 : static_cast<double>(moves.size()) / static_cast<double>(plan.moves));
    if (rows.size() < kMostPageRows)
      rows.push_back({step.node.str(), std::to_string(step.moves.size())});
  }
  page.heatMap(kFullness, cellsOf(simulation::occupationToday(snapshot).loads, going), "can go");
  if (plan.steps.empty()) return;
  page.curves("How many pods have moved when so many nodes are gone", "nodes removed", "pods moved",
              {{"pods moved", sampled(moved)}});
  page.heading("Cordon all of these nodes, then drain them in this order")
      .table({"Node", "Pods that move"}, rows);
  showMoves(page, moves);
}

}  // namespace

std::string answerHtml(const Answer& answer, const simulation::Snapshot& snapshot) {
  HtmlPage page("Stowage simulation, " + base::formatTime(snapshot.taken));
  std::visit([&](const auto& each) { showAnswer(page, each, snapshot); }, answer);
  return page.text();
}

}  // namespace stowage::kubectl
