#include "planning/sizing/pool_trial.h"

#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <tuple>
#include <utility>

#include "conventions/node_keys.h"
#include "kubeapi/owners.h"
#include "planning/search/plan_constraints.h"

namespace stowage::planning {
namespace {

constexpr SizingCluster::Id kNoId = SizingCluster::kNone;
// A balanced placement chooses the best of this many of the emptiest nodes.
constexpr int kNodesCompared = 8;
// Smaller pools get more attempts, because one node is a larger part of their cost.
constexpr std::size_t kMaxNodesOfSmallPool = 30;
constexpr int kAttemptsInSmallPool = 3;
// Each decision of a scheduler gets slower as the cluster grows. Above this size it runs only once.
constexpr std::size_t kMaxPodsToScheduleAgain = 20000;
constexpr std::size_t kMaxOrders = 32;
constexpr std::size_t kMaxPodsInAllOrders = 4000;
constexpr int kLargerCountsForKubeScheduler = 3;

// The name of a static pod ends with that of its node.
std::string daemonKeyOf(const kubeapi::Pod& pod) {
  if (kubeapi::isControlledBy(pod.meta, "DaemonSet")) return snapshot::workloadNameOf(pod);
  const std::string key = kubeapi::objectKey(pod.meta);
  return key.substr(0, key.rfind(pod.spec.node_name.view()));
}

}  // namespace

PoolTrial::PoolTrial(SizingCluster& cluster, SpareCapacity& spare, const PodRelations& relations,
                     const NodePool& pool, const NodeType& current)
    : cluster_(cluster),
      spare_(spare),
      relations_(relations),
      pool_(pool),
      spread_rules_(
          spreadRulesOf(cluster.scope().profile(nullptr), cluster.scope().options().relax, false)) {
  for (const Id id : pool.positions) {
    const SizingCluster::Node& node = cluster.nodes()[id];
    pods_.insert(pods_.end(), node.pods.begin(), node.pods.end());
    const auto csi = cluster.scope().objects().find<kubeapi::CsiNode>({}, node.place.node);
    if (csi != nullptr && (csi_ == nullptr || csi->drivers.size() > csi_->drivers.size()))
      csi_ = csi;
  }
  findDaemons();
  findZones(current);
  addPendingPods(current);
  std::ranges::sort(pods_);
  for (const Id pod : pods_) cluster.unplace(pod);
  for (const Id node : pool.positions) cluster.setExists(node, false);
}

// The pods of one DaemonSet can differ, so the largest counts.
void PoolTrial::findDaemons() {
  std::map<std::string, std::pair<kubeapi::PodPtr, PodDemand>> largest;
  for (const kubeapi::PodPtr& pod : pool_.daemons) {
    const PodDemand demand = cluster_.demands().of(*pod);
    auto& [example, most] = largest[daemonKeyOf(*pod)];
    if (!demand.requested.fitsIn(most.requested)) example = pod;
    most = {most.requested.max(demand.requested), most.expected.max(demand.expected)};
  }
  for (const auto& [key, daemon] : largest) {
    daemons_.push_back(daemon.first);
    overhead_ = {overhead_.requested + daemon.second.requested,
                 overhead_.expected + daemon.second.expected};
  }
}

void PoolTrial::addPendingPods(const NodeType& current) {
  addNodes(current, zones_.size(), Method::kReplace);
  for (Id id = 0; id < cluster_.pods().size(); ++id) {
    const SizingCluster::Pod& pod = cluster_.pods()[id];
    if (pod.node == kNoId && !conventions::isOfOtherPlatform(*pod.object, *pool_.nodes.front()) &&
        cluster_.prepare(id) &&
        std::ranges::any_of(new_nodes_, [&](Id node) { return cluster_.passesFilters(id, node); }))
      pods_.push_back(id);
  }
  removeNodes();
}

Demand PoolTrial::usableOn(const NodeType& type) const {
  const double share = cluster_.scope().options().max_fullness;
  return Demand{share * type.allocatable.cpu, share * type.allocatable.memory,
                type.allocatable.pods} -
         overhead_.expected;
}

void PoolTrial::unplaceMoving() {
  for (const Id pod : moving_) cluster_.unplace(pod);
}

std::vector<PoolTrial::Id> PoolTrial::hardestFirst(const Demand& usable) const {
  // A pod with few possible nodes counts as if it took this much more of a node.
  constexpr double kConstraintWeight = 0.25;
  std::vector<std::pair<double, Id>> ranked;
  for (const Id id : moving_) {
    const SizingCluster::Pod& pod = cluster_.pods()[id];
    const kubeapi::PodSpec& spec = pod.object->spec;
    const bool is_constrained = relations_.keepsZone(id) || relations_.hasRules(id) ||
                                !spec.volumes.empty() || !spec.spread.empty() ||
                                !spec.affinity.pod_anti_affinity.empty();
    ranked.emplace_back(
        -pod.demand.expected.shareOf(usable) - (is_constrained ? kConstraintWeight : 0), id);
  }
  std::ranges::sort(ranked);
  std::vector<Id> order;
  for (const auto& [rank, id] : ranked) order.push_back(id);
  return order;
}

std::optional<PoolTrial::Failure> PoolTrial::placeAll(const std::vector<Id>& order,
                                                      const NodeType& type, Strategy strategy) {
  const auto& nodes = cluster_.nodes();
  const Demand usable = usableOn(type);
  const Demand empty = type.allocatable - overhead_.expected;
  const bool is_balanced = strategy == Strategy::kBalanced;
  std::set<std::pair<double, Id>> queue;  // nodes by their fullness, or in a fixed order
  for (const Id node : new_nodes_)
    queue.emplace(is_balanced ? (empty - nodes[node].unused).shareOf(usable) : 0, node);
  std::set<Id> kept_apart;
  const Id unplaced = placeInPasses(cluster_, order, [&](Id id) {
    const SizingCluster::Pod& pod = cluster_.pods()[id];
    if (!cluster_.prepare(id)) return false;
    auto best = queue.end();
    std::pair<int, double> best_rank;
    int wanted = is_balanced ? kNodesCompared : 1;
    for (auto entry = queue.begin(); entry != queue.end() && wanted > 0; ++entry) {
      const SizingCluster::Node& node = nodes[entry->second];
      const Demand load = empty - node.unused + pod.demand.expected;
      if (!load.fitsIn(usable) ||
          (relations_.keepsZone(id) && node.place.zone != nodes[pod.home].place.zone))
        continue;
      if (pod.spread != nullptr &&
          pod.spread->brokenBy(nodes[pod.home].place, node.place, spread_rules_)) {
        kept_apart.insert(id);
        continue;
      }
      if (!cluster_.passesFilters(id, entry->second)) continue;
      const std::pair rank(relations_.penalty(id, entry->second),
                           is_balanced ? load.shareOf(usable) : 0);
      if (best == queue.end() || rank < best_rank)
        std::tie(best, best_rank) = std::pair(entry, rank);
      if (rank.first <= 0 && !relations_.seeksCompany(id)) --wanted;
    }
    if (best == queue.end()) return false;
    const Id node = best->second;
    cluster_.place(id, node);
    if (pod.spread != nullptr) pod.spread->move(nodes[pod.home].place, nodes[node].place);
    queue.erase(best);
    queue.emplace(best_rank.second, node);
    return true;
  });
  // Only accept() changes the spread of workloads for good.
  for (const Id id : moving_) {
    const SizingCluster::Pod& pod = cluster_.pods()[id];
    if (pod.spread != nullptr && pod.node != kNoId)
      pod.spread->move(nodes[pod.node].place, nodes[pod.home].place);
  }
  using enum Failure::Kind;
  if (unplaced != kNoId)
    return Failure{kept_apart.contains(unplaced) ? kReplicas : kNoNode, unplaced};
  if (const Id pod = relations_.firstWorseOff(pods_); pod != kNoId)
    return Failure{relations_.sharesVolume(pod) ? kNoNode : kPreference, pod};
  if (const Id pod = spare_.firstUnprotected(new_nodes_); pod != kNoId)
    return Failure{kSpareCapacity, pod};
  return std::nullopt;
}

// Balancing suits pods that must stay apart. Packing leaves gaps that are large enough for big
// pods.
std::optional<PoolTrial::Failure> PoolTrial::findPlacement(const NodeType& type) {
  std::vector<Id> order = hardestFirst(usableOn(type));
  std::optional<Failure> furthest;
  for (int left = new_nodes_.size() <= kMaxNodesOfSmallPool ? kAttemptsInSmallPool : 1; left > 0;
       --left) {
    for (const Strategy strategy : {Strategy::kBalanced, Strategy::kPacked}) {
      const auto failure = placeAll(order, type, strategy);
      if (!failure) return std::nullopt;
      unplaceMoving();
      if (!furthest || failure->kind > furthest->kind) furthest = failure;
      // The pod that failed goes first in the next attempt.
      if (const auto pod = std::ranges::find(order, failure->pod); pod != order.end())
        std::rotate(order.begin(), pod, pod + 1);
    }
  }
  return furthest;
}

PoolTrial::Scheduled PoolTrial::schedule(SizingCluster::Scheduler scheduler) {
  for (Id node = 0; node < new_nodes_.front(); ++node) cluster_.setCordoned(node, true);
  std::vector<std::vector<Id>> orders{moving_, std::vector(moving_.rbegin(), moving_.rend())};
  // The order decides whether a gap remains for the last pods.
  std::minstd_rand random(static_cast<unsigned>(moving_.size()));
  while (orders.size() < kMaxOrders && orders.size() * moving_.size() < kMaxPodsInAllOrders)
    std::ranges::shuffle(orders.emplace_back(moving_), random);
  Scheduled result;
  for (const std::vector<Id>& order : orders) {
    result.pending = cluster_.schedule(order, scheduler);
    result.overfills |= !moving_.empty() && std::ranges::any_of(new_nodes_, [&](Id node) {
      return cluster_.nodes()[node].unused.memory < 0;
    });
    unplaceMoving();
    if (result.pending != kNoId || cluster_.pods().size() > kMaxPodsToScheduleAgain) break;
  }
  for (Id node = 0; node < new_nodes_.front(); ++node) cluster_.setCordoned(node, false);
  return result;
}

PoolTrial::Scheduled PoolTrial::scheduleOn(const NodeType& type, std::size_t count, Method method,
                                           SizingCluster::Scheduler scheduler) {
  const Id unplaced = addNodes(type, count, method);
  const Scheduled scheduled = unplaced == kNoId ? schedule(scheduler) : Scheduled{unplaced};
  removeNodes();
  // Rollouts and upgrades will also recreate the pods that stay for now.
  if (method != Method::kShrink || scheduled.pending != kNoId) return scheduled;
  return {scheduleOn(type, count, Method::kReplace, scheduler).pending, scheduled.overfills};
}

std::optional<PoolTrial::Failure> PoolTrial::run(const NodeType& type, std::size_t count,
                                                 Method method) {
  const Id unplaced = addNodes(type, count, method);
  std::optional<Failure> failure =
      unplaced == kNoId ? findPlacement(type) : Failure{Failure::Kind::kNoNode, unplaced};
  std::vector<Id> targets;
  for (const Id pod : moving_) targets.push_back(cluster_.pods()[pod].node);
  unplaceMoving();
  removeNodes();
  if (failure) return failure;
  const Scheduled scheduled = scheduleOn(type, count, method, SizingCluster::Scheduler::kStowage);
  if (scheduled.pending != kNoId) return Failure{Failure::Kind::kScheduler, scheduled.pending};
  passed_targets_ = std::move(targets);
  scheduler_overfills_ = scheduled.overfills;
  return std::nullopt;
}

std::optional<std::size_t> PoolTrial::countForKubeScheduler(const NodeType& type, std::size_t count,
                                                            Method method) {
  for (int attempt = 0; attempt <= kLargerCountsForKubeScheduler &&
                        static_cast<double>(count) * type.comparedPrice() < pool_.capacity.cost;
       ++attempt) {
    if (method != Method::kReplace && count > pool_.nodes.size()) break;
    const Scheduled scheduled =
        scheduleOn(type, count, method, SizingCluster::Scheduler::kKubeScheduler);
    scheduler_overfills_ |= scheduled.overfills;
    if (scheduled.pending == kNoId) return count;
    if (cluster_.pods().size() > kMaxPodsToScheduleAgain) break;
    count += 1 + count / 16;
  }
  return std::nullopt;
}

Recommendation PoolTrial::accept(const NodeType& type, std::size_t count, Method method) {
  Recommendation result;
  result.nodes_with_kube_scheduler = countForKubeScheduler(type, count, method);
  result.fits_with_kube_scheduler = result.nodes_with_kube_scheduler == count;
  addNodes(type, count, method);
  const double cost = costOf(type, count, method);
  result.shape = {count, type.name, type.size, cost, pool_.listPriceOf(cost)};
  result.is_generic = type.origin == NodeType::Origin::kGeneric;
  result.max_pods = static_cast<std::int64_t>(type.allocatable.pods);
  if (const auto csi = csi_ == nullptr ? nullptr : csiNodeOfType(type, *csi_, {})) {
    for (const kubeapi::CsiNodeDriver& driver : csi->drivers)
      result.max_volumes = std::max(result.max_volumes, driver.volume_limit);
  }
  const auto& nodes = cluster_.nodes();
  for (const Id id : new_nodes_) {
    result.nodes.push_back({nodes[id].object});
    if (!nodes[id].place.zone.empty()) ++result.zones[nodes[id].place.zone.str()];
  }
  for (std::size_t i = 0; i < moving_.size(); ++i) {
    const SizingCluster::Pod& pod = cluster_.pods()[moving_[i]];
    cluster_.place(moving_[i], passed_targets_[i]);
    if (pod.spread != nullptr) pod.spread->move(nodes[pod.home].place, nodes[pod.node].place);
  }
  for (const Id id : pods_) {
    const SizingCluster::Pod& pod = cluster_.pods()[id];
    result.nodes[pod.node - new_nodes_.front()].pods.push_back(pod.object);
    if (pod.home == kNoId) {
      ++result.pending_pods;
    } else if (method != Method::kShrink || !successors_.contains(pod.home)) {
      restarted_.push_back(id);
    }
  }
  result.restarted_pods = restarted_.size();
  for (const Id id : pool_.positions) {
    if (method == Method::kShrink && !successors_.contains(id))
      result.removed_nodes.push_back(nodes[id].place.node);
  }
  result.change = acceptedChange(method);
  return result;
}

NodeChange PoolTrial::acceptedChange(Method method) const {
  const auto& nodes = cluster_.nodes();
  NodeChange change{.creates_pool = method != Method::kShrink};
  for (const Id id : new_nodes_) change.targets.push_back({nodes[id].object, daemons_});
  for (const Id id : pool_.positions) {
    if (change.creates_pool || !successors_.contains(id)) {
      change.removed.push_back(nodes[id].place.node);
    } else {
      change.targets[successors_.at(id) - new_nodes_.front()] = {nodes[id].object};
    }
  }
  for (const Id id : change.creates_pool ? pods_ : moving_) {
    const SizingCluster::Pod& pod = cluster_.pods()[id];
    change.targets[pod.node - new_nodes_.front()].pods.push_back(pod.object);
  }
  change.overloads = scheduler_overfills_ && std::ranges::any_of(pods_, [&](Id id) {
                       const PodDemand& demand = cluster_.pods()[id].demand;
                       return demand.expected.memory > demand.requested.memory;
                     });
  return change;
}

void PoolTrial::restore() {
  for (const Id node : pool_.positions) cluster_.setExists(node, true);
  for (const Id pod : pods_) {
    if (const Id home = cluster_.pods()[pod].home; home != kNoId) cluster_.place(pod, home);
  }
}

}  // namespace stowage::planning
