#include "simulation/evacuation.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "simulation/pod_creation.h"
#include "simulation/pod_moves.h"

namespace stowage::simulation {
namespace {

ClusterObjects withoutWaiting(const ClusterObjects& objects) {
  ClusterObjects running = objects;
  running.removeWhere<kubeapi::Pod>(
      [](const kubeapi::Pod& pod) { return pod.spec.node_name.empty(); });
  return running;
}

kubeapi::Node asCordoned(const kubeapi::Node& node) {
  kubeapi::Node copy = node;
  copy.unschedulable = true;
  const kubeapi::Taint taint{
      "node.kubernetes.io/unschedulable", {}, kubeapi::TaintEffect::kNoSchedule};
  if (std::find(copy.taints.begin(), copy.taints.end(), taint) == copy.taints.end())
    copy.taints.push_back(taint);
  return copy;
}

}  // namespace

Evacuation::Evacuation(const Snapshot& snapshot, const Policy* policy)
    : snapshot_(snapshot),
      cluster_(withoutWaiting(snapshot.objects), optionsFor(snapshot, policy)) {
  for (const auto& budget : snapshot.objects.all<kubeapi::PodDisruptionBudget>())
    budgets_.set(budget);
  for (const auto& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (!pod->spec.node_name.empty() && !kubeapi::isTerminal(*pod) && !pod->meta.deletion_time)
      pods_[pod->spec.node_name].push_back(pod);
  }
}

// What the eviction API would answer. Source: pkg/registry/core/pod/storage/eviction.go, v1.36.
std::string Evacuation::whyNotEvicted(const kubeapi::Pod& pod) const {
  if (mobilityOf(pod) == Mobility::kEnds) return "no controller creates it again";
  std::size_t budgets = 0;
  std::string why;
  const bool all = budgets_.visitProtecting(pod, [&](const kubeapi::PodDisruptionBudget& budget) {
    ++budgets;
    if (budget.disruptions_allowed <= 0 && why.empty())
      why = fmt::format("PodDisruptionBudget {} allows no disruption", budget.meta.name.view());
  });
  if (budgets > 1 || !all) return "more than one PodDisruptionBudget protects it";
  return why;
}

std::vector<Obstacle> Evacuation::obstaclesOn(const Symbol& node) const {
  std::vector<Obstacle> obstacles;
  const auto found = pods_.find(node);
  if (found == pods_.end()) return obstacles;
  for (const auto& pod : found->second) {
    if (mobilityOf(*pod) == Mobility::kStays) continue;
    if (std::string why = whyNotEvicted(*pod); !why.empty())
      obstacles.push_back({pod, std::move(why)});
  }
  return obstacles;
}

void Evacuation::setUnschedulable(const Symbol& node, bool unschedulable) {
  const auto original = snapshot_.objects.find<kubeapi::Node>({}, node);
  if (original == nullptr) return;
  const auto known = cordoned_.find(node);
  const kubeapi::NodePtr before = known == cordoned_.end() ? original : known->second;
  const kubeapi::NodePtr after =
      unschedulable ? std::make_shared<const kubeapi::Node>(asCordoned(*original)) : original;
  if (unschedulable) {
    cordoned_[node] = after;
  } else {
    cordoned_.erase(node);
  }
  cluster_.apply(kubeapi::ObjectChange<kubeapi::Node>{before, after});
}

std::vector<Move> Evacuation::drain(const Symbol& node) {
  std::vector<Move> moves;
  std::unordered_map<Symbol, std::size_t> places;  // in `moves`, by uid of the new pod
  const std::vector<kubeapi::PodPtr> pods = std::exchange(pods_[node], {});
  for (const auto& pod : pods) {
    if (mobilityOf(*pod) == Mobility::kStays) continue;
    cluster_.apply(kubeapi::ObjectChange<kubeapi::Pod>{pod, nullptr});
  }
  for (const auto& pod : pods) {
    if (mobilityOf(*pod) != Mobility::kMoves) continue;
    moves.push_back({pod, node, {}, whyNotSimulated(*pod, snapshot_.objects)});
    if (!moves.back().why.empty()) continue;
    const kubeapi::PodPtr next = recreated(*pod, ++last_number_);
    places.emplace(next->meta.uid, moves.size() - 1);
    createPod(cluster_, snapshot_.objects, next);
  }
  for (PodResult& result : cluster_.schedule()) {
    const auto place = places.find(result.pod->meta.uid);
    if (place == places.end()) continue;
    Move& move = moves[place->second];
    if (cordoned_.contains(result.node)) {
      move.why = "it tolerates cordoned nodes, and goes to " + result.node.str();
    } else {
      move.to = result.node;
      move.why = std::move(result.message);
    }
  }
  return moves;
}

}  // namespace stowage::simulation
