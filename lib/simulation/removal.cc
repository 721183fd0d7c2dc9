#include "simulation/removal.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <unordered_set>
#include <utility>

#include "simulation/compare.h"

namespace stowage::simulation {
namespace {

// Passes in which the next nodes of the order are tried in place of those that stay. Later passes
// only give up nodes, all of those behind the first one that stays.
constexpr int kPatientPasses = 3;
constexpr std::size_t kNodesPerProgress = 16;

std::string keyOf(const kubeapi::PodPtr& pod) { return kubeapi::objectKey(pod->meta); }

bool isControlPlane(const kubeapi::Node& node) {
  static const Symbol now("node-role.kubernetes.io/control-plane");
  static const Symbol formerly("node-role.kubernetes.io/master");
  return node.meta.labels.find(now) != nullptr || node.meta.labels.find(formerly) != nullptr;
}

// Nodes whose pods may all be evicted, the emptiest first; `kept` gets the others.
std::vector<Symbol> candidates(const Snapshot& snapshot, const NodeLoads& today,
                               const Evacuation& evacuation, std::vector<RemovalPlan::Kept>& kept) {
  std::vector<NodeLoad> loads = today.all();
  std::stable_sort(loads.begin(), loads.end(), [](const NodeLoad& a, const NodeLoad& b) {
    return std::pair(a.pods > 0, a.fullest) < std::pair(b.pods > 0, b.fullest);
  });
  std::vector<Symbol> found;
  for (const NodeLoad& load : loads) {
    const std::vector<Obstacle> obstacles = evacuation.obstaclesOn(load.node);
    if (isControlPlane(*snapshot.objects.find<kubeapi::Node>({}, load.node))) {
      kept.push_back({load.node, "it belongs to the control plane"});
    } else if (!obstacles.empty()) {
      const Obstacle& first = obstacles.front();
      kept.push_back({load.node, fmt::format("pod {}: {}", keyOf(first.pod), first.why)});
    } else {
      found.push_back(load.node);
    }
  }
  return found;
}

}  // namespace

base::Result<Removal> removeNodes(const Snapshot& snapshot, const std::vector<Symbol>& nodes,
                                  const Policy* policy, const Progress& progress) {
  Evacuation evacuation(snapshot, policy);
  for (const Symbol& node : nodes) {
    if (snapshot.objects.find<kubeapi::Node>({}, node) == nullptr)
      return base::fail(base::Code::kNotFound, "there is no node " + node.str());
    evacuation.cordon(node);
  }
  Removal removal;
  std::unordered_set<Symbol> done;
  for (const Symbol& node : nodes) {
    if (progress) progress("nodes drained", done.size(), nodes.size());
    if (!done.insert(node).second) continue;
    std::ranges::move(evacuation.obstaclesOn(node), std::back_inserter(removal.obstacles));
    std::ranges::move(evacuation.drain(node), std::back_inserter(removal.moves));
  }
  removal.unplaced =
      static_cast<std::size_t>(std::count_if(removal.moves.begin(), removal.moves.end(),
                                             [](const Move& move) { return move.to.empty(); }));
  return removal;
}

RemovalPlan planRemovals(const Snapshot& snapshot, const Policy* policy, const Progress& progress) {
  RemovalPlan plan;
  const NodeLoads today = loadsToday(snapshot.objects, snapshot.features);
  std::vector<Symbol> left = candidates(snapshot, today, Evacuation(snapshot, policy), plan.kept);
  std::vector<Symbol> going;
  // A node whose pods do not fit elsewhere stays and takes them back. Others may go there, too:
  // with that node from the beginning the decisions would have been others, so they are made again.
  for (int pass = 1;; ++pass) {
    const bool patient = pass <= kPatientPasses;
    if (patient) going = today.removable(left);
    plan.steps.clear();
    Evacuation evacuation(snapshot, policy);
    for (const Symbol& node : going) evacuation.cordon(node);
    std::vector<Symbol> gone;
    for (const Symbol& node : going) {
      if (progress && plan.steps.size() % kNodesPerProgress == 0)
        progress("nodes drained", plan.steps.size(), going.size());
      std::vector<Move> moves = evacuation.drain(node);
      const auto stuck = std::find_if(moves.begin(), moves.end(),
                                      [](const Move& move) { return move.to.empty(); });
      if (stuck == moves.end()) {
        plan.steps.push_back({node, std::move(moves)});
        gone.push_back(node);
        continue;
      }
      plan.kept.push_back({node, fmt::format("pod {}: {}", keyOf(stuck->pod), stuck->why)});
      std::erase(left, node);
      if (!patient) break;
      evacuation.uncordon(node);
    }
    if (gone.size() == going.size()) break;
    going = std::move(gone);
  }
  for (const Symbol& node : left) {
    if (std::find(going.begin(), going.end(), node) == going.end())
      plan.kept.push_back({node, "the other nodes have no room for its pods"});
  }
  for (const RemovalPlan::Step& step : plan.steps) plan.moves += step.moves.size();
  return plan;
}

}  // namespace stowage::simulation
