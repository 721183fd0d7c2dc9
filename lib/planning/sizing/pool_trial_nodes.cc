// The part of PoolTrial that adds the new nodes, and puts on them the pods that stay together.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "conventions/volume_names.h"
#include "planning/sizing/pool_trial.h"

namespace stowage::planning {
namespace {

// If a pool shrinks, it keeps the nodes whose drain would do most harm.
auto rankToKeep(const SizingCluster& cluster, const SizingCluster::Node& node) {
  int host_paths = 0;
  int unmovable_pods = 0;
  for (const SizingCluster::Id id : node.pods) {
    const kubeapi::Pod& pod = *cluster.pods()[id].object;
    for (const kubeapi::LocalVolume& volume : pod.spec.local_volumes) {
      if (volume.host_path && conventions::mayHoldLastingData(pod, volume)) ++host_paths;
    }
    if (cluster.scope().rules().whyStays(cluster.pods()[id].object)) ++unmovable_pods;
  }
  const Demand all = allocatableDemandOf(*node.object).max({1, 1, 1});
  return std::tuple(!node.object->unschedulable, host_paths, unmovable_pods,
                    (all - node.unused).shareOf(all));
}

}  // namespace

void PoolTrial::findZones(const NodeType& current) {
  std::map<Symbol, Zone> by_name;
  std::map<Id, std::tuple<bool, int, int, double>> ranks;
  for (const Id id : pool_.positions) {
    const SizingCluster::Node& node = cluster_.nodes()[id];
    Zone& zone = by_name[node.place.zone];
    zone.members.push_back(id);
    zone.weight += 1;
    zone.load += (current.allocatable - node.unused).shareOf(current.allocatable);
    ranks[id] = rankToKeep(cluster_, node);
  }
  for (auto& [name, zone] : by_name) {
    std::ranges::stable_sort(zone.members, std::greater(), [&](Id id) { return ranks.at(id); });
    zones_.push_back(zone);
  }
  // A pool that is as even as its count allows is probably balanced by its cloud.
  const auto [fewest, most] = std::ranges::minmax_element(zones_, {}, &Zone::weight);
  if (most->weight - fewest->weight <= 1) {
    for (Zone& zone : zones_) zone.weight = 1;
  }
  std::ranges::stable_sort(zones_, std::greater(), &Zone::load);
}

// Each zone gets one node, and the others follow today's proportions.
std::vector<PoolTrial::Id> PoolTrial::modelsFor(std::size_t count, Method method) const {
  const bool is_one_to_one = method != Method::kReplace;
  std::vector<Id> models;
  std::vector<std::size_t> added(zones_.size());
  const auto fullness = [&](std::size_t zone) {
    return std::pair(is_one_to_one && added[zone] == zones_[zone].members.size(),
                     static_cast<double>(added[zone]) / zones_[zone].weight);
  };
  while (models.size() < count) {
    std::size_t zone = 0;
    for (std::size_t other = 1; other < zones_.size(); ++other) {
      if (fullness(other) < fullness(zone)) zone = other;
    }
    models.push_back(zones_[zone].members.at(is_one_to_one ? added[zone] : 0));
    ++added[zone];
  }
  if (is_one_to_one) std::ranges::sort(models);
  return models;
}

double PoolTrial::costOf(const NodeType& type, std::size_t count, Method method) const {
  if (method != Method::kShrink) return static_cast<double>(count) * type.price;
  // The nodes that stay may have different types. List prices tell these apart, and weights do not.
  Capacity kept;
  for (const Id id : modelsFor(count, method)) kept += cluster_.scope().today().nodes[id].capacity;
  return pool_.hasListPrice() ? pool_.capacity.cost * kept.list_price / pool_.capacity.list_price
                              : kept.cost;
}

PoolTrial::Id PoolTrial::addNodes(const NodeType& type, std::size_t count, Method method) {
  const auto& nodes = cluster_.nodes();
  for (const Id model : modelsFor(count, method)) {
    std::string name = fmt::format("new-{}-{}", pool_.positions.front(), new_nodes_.size());
    while (cluster_.scope().objects().find<kubeapi::Node>({}, name) != nullptr) name += "x";
    new_nodes_.push_back(cluster_.addNode(
        nodeOfType(type, *nodes[model].object, name),
        csi_ == nullptr ? nullptr : csiNodeOfType(type, *csi_, name), pool_, daemons_, overhead_));
    if (method != Method::kReplace) successors_[model] = new_nodes_.back();
  }
  std::vector<Id> staying;
  moving_.clear();
  for (const Id id : pods_)
    (successors_.contains(cluster_.pods()[id].home) ? staying : moving_).push_back(id);
  // These pods already run together, so only their requests have to fit, unless the user has asked
  // for free capacity on each node.
  const bool limits_fullness = cluster_.scope().options().max_fullness < 1;
  return placeInPasses(cluster_, std::move(staying), [&](Id id) {
    const SizingCluster::Pod& pod = cluster_.pods()[id];
    const Id node = successors_.at(pod.home);
    const Demand load =
        type.allocatable - overhead_.expected - nodes[node].unused + pod.demand.expected;
    if (!pod.demand.requested.fitsIn(nodes[node].unrequested) ||
        (limits_fullness && !load.fitsIn(usableOn(type))))
      return false;
    if (method == Method::kNodeForNode &&
        !(cluster_.prepare(id) && cluster_.passesFilters(id, node)))
      return false;
    cluster_.place(id, node);
    if (pod.spread != nullptr) pod.spread->move(nodes[pod.home].place, nodes[node].place);
    return true;
  });
}

void PoolTrial::removeNodes() {
  const auto& nodes = cluster_.nodes();
  for (const auto& [home, node] : successors_) {
    while (!nodes[node].pods.empty()) {
      const Id id = nodes[node].pods.back();
      if (PodSpread* spread = cluster_.pods()[id].spread)
        spread->move(nodes[node].place, nodes[home].place);
      cluster_.unplace(id);
    }
  }
  successors_.clear();
  for (; !new_nodes_.empty(); new_nodes_.pop_back()) cluster_.removeLastNode();
}

}  // namespace stowage::planning
