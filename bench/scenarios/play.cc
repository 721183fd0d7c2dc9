#include "scenarios/play.h"

#include <algorithm>
#include <unordered_map>

#include "conventions/node_labels.h"
#include "scenarios/lower_bound.h"
#include "scenarios/player.h"

namespace stowage::scenarios {

Outcome measure(const Player& player) {
  const Scenario& scenario = player.scenario();
  std::unordered_map<Symbol, Symbol> zones;
  for (const Scenario::Node& node : scenario.nodes)
    zones[node.node->meta.name] = conventions::zoneOf(*node.node);
  Outcome now;
  Size requested;
  std::unordered_map<Symbol, int> in_use;
  for (const WorkloadController& controller : player.controllers()) {
    const Scenario::Workload& spec = controller.workload();
    if (spec.kind == Scenario::Workload::Kind::kDaemonSet) continue;
    const std::vector<kubeapi::PodPtr> pods = controller.pods();
    std::unordered_map<Symbol, int> nodes;
    for (const kubeapi::PodPtr& pod : pods) ++nodes[pod->spec.node_name];
    const int waiting = nodes[Symbol()];
    nodes.erase(Symbol());
    const int placed = static_cast<int>(pods.size()) - waiting;
    now.waiting += waiting;
    requested.add(spec.requests, placed);
    in_use.insert(nodes.begin(), nodes.end());
    if (spec.kind == Scenario::Workload::Kind::kJob || placed < 2) continue;
    ++now.replicated;
    if (nodes.size() == 1) ++(spec.requests.gpus > 0 ? now.on_one_gpu_node : now.on_one_node);
    const auto zone_of = [&](const auto& entry) { return zones.at(entry.first); };
    if (std::ranges::count(nodes, zone_of(*nodes.begin()), zone_of) == std::ssize(nodes))
      ++now.in_one_zone;
  }
  for (const Scenario::Node& node : scenario.nodes) {
    if (!in_use.contains(node.node->meta.name)) continue;
    now.cost += node.capacity.cost();
    now.cores += node.capacity.cores;
    ++now.nodes;
  }
  now.least_cost = leastCost(scenario, requested);
  return now;
}

void Outcome::add(const Outcome& other, double times) {
  for (double Outcome::* field :
       {&Outcome::cost, &Outcome::least_cost, &Outcome::cores, &Outcome::nodes, &Outcome::waiting,
        &Outcome::replicated, &Outcome::on_one_node, &Outcome::on_one_gpu_node,
        &Outcome::in_one_zone}) {
    this->*field += times * other.*field;
  }
}

Outcome play(const Scenario& scenario, const scheduling::Profile& profile,
             snapshot::ClusterObjects* last) {
  Player player(scenario, profile);
  Outcome sums;
  int moments = 0;
  for (const Scenario::Step& step : scenario.steps) {
    player.play(step);
    if (step.kind != Scenario::Step::Kind::kMeasure) continue;
    sums.add(measure(player), 1);
    ++moments;
  }
  if (last != nullptr) *last = player.objects();
  Outcome mean;
  mean.add(sums, 1.0 / std::max(moments, 1));
  return mean;
}

}  // namespace stowage::scenarios
