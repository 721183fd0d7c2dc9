#include "rebalancing/reporter.h"

#include <fmt/format.h>

#include <utility>

#include "base/log.h"

namespace stowage::rebalancing {
namespace {

std::string podsOf(const Plan::Step& step) {
  return fmt::format("{} pod{}", step.moves.size(), step.moves.size() == 1 ? "" : "s");
}

}  // namespace

Reporter::Reporter(scheduling::EventSink& events, base::MetricSink& metrics)
    : events_(events),
      plans_(metrics.counter("stowage_rebalancer_plans_total", "Plans that were made.", {})),
      freed_cost_(metrics.counter("stowage_rebalancer_freed_cost_total",
                                  "Cost of the nodes that were emptied, by the prices of Packing.",
                                  {})),
      planned_nodes_(metrics.gauge("stowage_rebalancer_planned_nodes",
                                   "Nodes that the plan has yet to empty.", {})),
      planned_moves_(metrics.gauge("stowage_rebalancer_planned_moves",
                                   "Pods that the plan has yet to move.", {})),
      planned_cost_(metrics.gauge("stowage_rebalancer_planned_cost",
                                  "Cost of the nodes that the plan has yet to empty.", {})),
      empty_nodes_(metrics.gauge("stowage_rebalancer_empty_nodes",
                                 "Empty nodes that wait for their removal.", {})) {
  constexpr std::array kMoveResults = {"on_target", "elsewhere", "failed"};
  constexpr std::array kNodeResults = {"emptied", "failed", "refilled"};
  constexpr std::array kPauses = {"window", "budget", "empty_nodes"};
  for (std::size_t i = 0; i < kPauses.size(); ++i) {
    moves_[i] = &metrics.counter(
        "stowage_rebalancer_moves_total",
        "Moves that have ended: the replacement is ready on_target or elsewhere, or it failed.",
        {{"result", kMoveResults[i]}});
    nodes_[i] = &metrics.counter(
        "stowage_rebalancer_nodes_total",
        "Nodes that were emptied, failed to be emptied, or were refilled before their removal.",
        {{"result", kNodeResults[i]}});
    paused_[i] = &metrics.gauge(
        "stowage_rebalancer_paused",
        "1 if the plan waits for a window, the hourly budget, or the removal of empty_nodes.",
        {{"reason", kPauses[i]}});
  }
}

void Reporter::show(const Plan& plan, Pause pause, std::size_t empty_nodes) {
  double nodes = 0;
  double moves = 0;
  double cost = 0;
  for (const Plan::Step& step : plan.steps) {
    if (hasEnded(step.phase)) continue;
    ++nodes;
    cost += step.cost;
    for (const Plan::Move& move : step.moves) moves += hasEnded(move.phase) ? 0 : 1;
  }
  planned_nodes_.set(nodes);
  planned_moves_.set(moves);
  planned_cost_.set(cost);
  empty_nodes_.set(static_cast<double>(empty_nodes));
  for (std::size_t i = 0; i < paused_.size(); ++i)
    paused_[i]->set(static_cast<Pause>(i) == pause ? 1 : 0);
}

void Reporter::onNode(const kubeapi::Node& node, const char* reason, std::string note,
                      bool warning) {
  base::log().debug("rebalancing",
                    {{"node", node.meta.name.view()}, {"reason", reason}, {"note", note}});
  events_.recordNode({reason, "Rebalancing", std::move(note), node.meta.name, node.meta.uid,
                      kRebalancer, warning});
}

void Reporter::onPod(const kubeapi::Pod& pod, const char* reason, std::string note) {
  events_.record({false,
                  reason,
                  "Rebalancing",
                  std::move(note),
                  {pod.meta.ns, pod.meta.name, pod.meta.uid},
                  std::nullopt,
                  pod.meta.resource_version,
                  kRebalancer});
}

void Reporter::wouldEmpty(const kubeapi::Node& node, const Plan::Step& step) {
  onNode(node, "RebalancePlanned", "Mode Enabled would empty this node by moving " + podsOf(step));
}

void Reporter::emptying(const kubeapi::Node& node, const Plan::Step& step) {
  onNode(node, "EmptyingNode", fmt::format("Moving {} to other nodes", podsOf(step)));
}

void Reporter::emptied(const kubeapi::Node& node, const Plan::Step& step) {
  nodes_[0]->increment();
  freed_cost_.add(step.cost);
  onNode(node, "NodeEmptied",
         fmt::format("The node can be removed after the move of {}{}", podsOf(step),
                     step.message.empty() ? "" : "; " + step.message));
}

void Reporter::notEmptied(const kubeapi::Node& node, const Plan::Step& step) {
  nodes_[1]->increment();
  onNode(node, "RebalanceFailed", "The node stays: " + step.message, true);
}

std::string Reporter::noteOf(const Plan::Move& move) {
  return fmt::format("Moving from node {0} to node {1}, so that {0} can be removed",
                     move.pod->spec.node_name.view(), move.to.view());
}

void Reporter::evicted(const Plan::Move& move) { onPod(*move.pod, "Rebalanced", noteOf(move)); }

void Reporter::moved(const Plan::Move& move, const kubeapi::Pod& replacement) {
  moves_[replacement.spec.node_name == move.to ? 0 : 1]->increment();
  onPod(replacement, "Moved",
        fmt::format("Replaces pod {}, which was evicted to empty node {}",
                    move.pod->meta.name.view(), move.pod->spec.node_name.view()));
}

}  // namespace stowage::rebalancing
