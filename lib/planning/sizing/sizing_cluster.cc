#include "planning/sizing/sizing_cluster.h"

#include <utility>

#include "conventions/node_labels.h"
#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/scheduler.h"
#include "simulation/new_node.h"

namespace stowage::planning {
namespace {

// Only DaemonSet and static pods are loaded. The constructor places the others itself.
snapshot::ClusterObjects withOnlyDaemons(snapshot::ClusterObjects objects) {
  objects.removeWhere<kubeapi::Pod>([](const kubeapi::Pod& pod) {
    return !snapshot::isActive(pod) || pod.spec.node_name.empty() ||
           snapshot::mobilityOf(pod) != snapshot::Mobility::kStays;
  });
  return objects;
}

simulation::VirtualClusterOptions withBothSchedulers(const SavingScope& scope) {
  simulation::VirtualClusterOptions options{
      .profiles = {scope.profile(nullptr),
                   simulation::profileOf(*simulation::findPolicy("kube-scheduler"), "kube")},
      .features = scope.snapshot().features,
      .now = scope.snapshot().taken,
      .preemption = false,
      .max_shapes = 256};
  options.profiles.front().scheduler_name = "stowage";
  return options;
}

scheduling::ProfileRunner& runnerNamed(simulation::VirtualCluster& cluster, const char* name) {
  kubeapi::Pod pod;
  pod.spec.scheduler_name = name;
  return cluster.scheduler().profileOf(pod);
}

SizingCluster::Node emptySizingNode(const kubeapi::NodePtr& object) {
  const Demand allocatable = allocatableDemandOf(*object);
  return {.object = object,
          .place = {object->meta.name, conventions::zoneOf(*object)},
          .platform = conventions::platformOf(*object),
          .unrequested = allocatable,
          .unused = allocatable};
}

}  // namespace

SizingCluster::SizingCluster(const SavingScope& scope, std::span<const NodePool> pools)
    : scope_(scope),
      demands_(scope.snapshot()),
      cluster_(withOnlyDaemons(scope.snapshot().objects), withBothSchedulers(scope)),
      cache_(cluster_.scheduler().view().cache),
      stowage_(runnerNamed(cluster_, "stowage")),
      kube_scheduler_(runnerNamed(cluster_, "kube")) {
  std::unordered_map<Symbol, Id> homes = {{Symbol(), kNone}};
  for (const auto& object : scope.snapshot().objects.all<kubeapi::Node>()) {
    const Id id = nodes_.size();
    const std::optional<Cause>& cause = scope.today().nodes[id].stays;
    const bool has_failed = cause && losesPods(*cause);
    homes[object->meta.name] = has_failed ? kNone : id;
    nodes_.push_back(emptySizingNode(object));
    nodes_.back().is_usable =
        !has_failed && cause != Cause::kInputMissing && cause != Cause::kVirtualNode;
    setExists(id, true);
  }
  for (const NodePool& pool : pools) {
    for (const Id node : pool.positions) nodes_[node].pool = &pool;
  }
  for (const auto& pod : scope.objects().all<kubeapi::Pod>()) {
    const auto home = homes.find(pod->spec.node_name);
    if (home != homes.end() && snapshot::isActive(*pod)) addPod(pod, home->second);
  }
  spreads_.addServices(scope.objects());
  spreads_.remember();
}

void SizingCluster::addPod(const kubeapi::PodPtr& object, Id home) {
  const PodDemand demand = demands_.of(*object);
  if (snapshot::mobilityOf(*object) == snapshot::Mobility::kStays) {
    if (home != kNone) count(demand, home);
    return;
  }
  const kubeapi::PodPtr recreated = snapshot::recreated(*object, 0);
  pods_.push_back({object->meta.deletion_time ? recreated : object, demand,
                   stowage_.acquireShape(*recreated), home});
  if (home == kNone) return;
  place(pods_.size() - 1, home);
  pods_.back().spread = spreads_.add(*object, nodes_[home].place);
}

void SizingCluster::count(const PodDemand& demand, Id node) {
  nodes_[node].unrequested = nodes_[node].unrequested - demand.requested;
  nodes_[node].unused = nodes_[node].unused - demand.expected;
}

SizingCluster::Id SizingCluster::addNode(const kubeapi::NodePtr& node,
                                         const kubeapi::CsiNodePtr& csi, const NodePool& pool,
                                         std::span<const kubeapi::PodPtr> daemons,
                                         const PodDemand& overhead) {
  const Id id = nodes_.size();
  nodes_.push_back(emptySizingNode(node));
  nodes_.back().pool = &pool;
  setExists(id, true);
  if (csi != nullptr) cache_.setStorage(kubeapi::ObjectChange<kubeapi::CsiNode>{nullptr, csi});
  // The cache keeps the pods of a removed node, so they are still there from an earlier trial.
  if (cache_.nodeAt(nodes_[id].index).pods.empty()) {
    for (const auto& daemon : daemons)
      cache_.setPlaced(simulation::daemonPodOn(node->meta.name, *daemon));
  }
  count(overhead, id);
  return id;
}

void SizingCluster::removeLastNode() {
  setExists(nodes_.size() - 1, false);
  nodes_.pop_back();
}

void SizingCluster::setExists(Id id, bool exists) {
  Node& node = nodes_[id];
  ++effort_;
  if (!exists) {
    cache_.removeNode(node.place.node);
    node.index = placement::kNoNode;
    return;
  }
  const auto change = cache_.setNode(node.object);
  node.index = change.info->index;
  by_index_[node.index] = id;
  if (change.resource_appeared) stowage_.resourceAppeared();
}

void SizingCluster::setCordoned(Id id, bool cordoned) {
  Node& node = nodes_[id];
  if (!node.exists()) return;
  if (node.cordoned == nullptr) {
    // Without the taint, the node still counts for spreading.
    auto copy = std::make_shared<kubeapi::Node>(*node.object);
    copy->unschedulable = true;
    node.cordoned = std::move(copy);
  }
  cache_.setNode(cordoned ? node.cordoned : node.object);
}

void SizingCluster::place(Id id, Id node) {
  Pod& pod = pods_[id];
  ++effort_;
  cache_.assume(pod.object, nodes_[node].index, stowage_.shapes().at(pod.shape).requests);
  count(pod.demand, node);
  nodes_[node].pods.push_back(id);
  pod.node = node;
}

void SizingCluster::unplace(Id id) {
  Pod& pod = pods_[id];
  if (pod.node == kNone) return;
  Node& node = nodes_[std::exchange(pod.node, kNone)];
  cache_.remove(pod.object->meta.uid);
  node.unrequested = node.unrequested + pod.demand.requested;
  node.unused = node.unused + pod.demand.expected;
  std::erase(node.pods, id);
}

bool SizingCluster::prepare(Id pod) {
  const scheduling::Attempt attempt{*pods_[pod].object, pods_[pod].shape};
  scheduling::NodeSearch& search = stowage_.search();
  const bool rejected = search.preFilter(attempt).has_value();
  search.endDecision();
  if (!rejected) search.prepareFilters(attempt);
  return !rejected;
}

bool SizingCluster::passesFilters(Id pod, Id node) const {
  return stowage_.search().checkPrepared(pods_[pod].shape, nodes_[node].index).fit ==
         placement::Fit::kFits;
}

bool SizingCluster::selects(Id pod, Id node) const {
  const kubeapi::ObjectMeta& meta = nodes_[node].object->meta;
  return stowage_.shapes().at(pods_[pod].shape).required_nodes.matches(meta.labels, meta.name);
}

SizingCluster::Id SizingCluster::schedule(std::vector<Id> pods, Scheduler scheduler) {
  const std::size_t effort_of_decision = 3 + cache_.nodeCount() / 400;
  const bool by_stowage = scheduler == Scheduler::kStowage;
  scheduling::ProfileRunner& runner = by_stowage ? stowage_ : kube_scheduler_;
  runner.setArrivals({});
  return placeInPasses(*this, std::move(pods), [&](Id id) {
    const Pod& pod = pods_[id];
    const scheduling::Attempt attempt{
        *pod.object,
        by_stowage ? pod.shape : runner.acquireShape(*snapshot::recreated(*pod.object, 0))};
    effort_ += effort_of_decision;
    if (runner.search().preFilter(attempt)) return false;
    runner.arrived(attempt.shape);
    const placement::NodeIndex node = runner.search().bestNode(attempt).node;
    if (node != placement::kNoNode) place(id, by_index_.at(node));
    return node != placement::kNoNode;
  });
}

}  // namespace stowage::planning
