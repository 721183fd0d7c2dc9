#include "testing/rebalancing/model_cluster.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace stowage::testing {
namespace {

using rebalancing::EvictionResult;
using scheduling::PodChange;

bool hasStableNames(const ModelWorkload& workload) {
  return workload.pod.meta.owners[0].kind.view().starts_with("Stateful");
}

}  // namespace

std::int64_t ModelPod::cpu() const {
  const auto* amount = kubeapi::findResource(object->spec.containers[0].requests, "cpu");
  return amount == nullptr ? 0 : amount->milliValue();
}

ModelCluster::ModelCluster(const std::string& settings) {
  configure(settings);
  killLeader();
  setNamespace("default", kubeapi::Labels({{"stowage.dev/rebalance", "true"},
                                           {"stowage.dev/schedule", "true"}}));
}

void ModelCluster::configure(const std::string& settings) {
  auto read = config::loadSchedulerConfig(
      "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n" + settings,
      "settings", scheduling::pluginCatalogue());
  if (!read) throw std::invalid_argument(read.error().message());
  config = std::move(*read);
  try {
    if (rebalancer_ != nullptr) rebalancer_->configure(config);
  } catch (const LeaderDied&) {
    killLeader();
  }
}

void ModelCluster::killLeader() {
  scheduling::SchedulerOptions options;
  options.profiles = config.profiles;
  scheduler_ = std::make_unique<scheduling::Scheduler>(
      options,
      scheduling::SchedulerPorts{
          .binder = &binder_, .status_writer = &status_, .evictor = &evictor_},
      clock, base::nullMetricSink());
  scheduler_->handle(scheduling::ResourceAccess<kubeapi::PodDisruptionBudget>{});
  scheduler_->setHotNodes(hot_nodes);
  for (const auto& [name, node] : nodes) scheduler_->handle(scheduling::NodeChange{nullptr, node});
  for (const auto& [name, pod] : pods) scheduler_->handle(PodChange{nullptr, pod.object});
  rebalancer_ = std::make_unique<rebalancing::Rebalancer>(static_cast<Cluster&>(*this), clock,
                                                          events, metrics);
  rebalancer_->configure(config);
  observer->leaderChanged();
}

// ---- objects ----

void ModelCluster::setNode(const kubeapi::NodePtr& node) {
  scheduler_->handle(scheduling::NodeChange{std::exchange(nodes[node->meta.name], node), node});
}

void ModelCluster::removeNode(const Symbol& name) {
  for (auto next = pods.begin(); next != pods.end();) {
    const ModelPod& pod = (next++)->second;
    if (pod.node() == name) erasePod(pod);
  }
  scheduler_->handle(scheduling::NodeChange{nodes.extract(name).mapped(), nullptr});
}

void ModelCluster::setNamespace(const Symbol& name, kubeapi::Labels labels) {
  auto object = std::make_shared<kubeapi::Namespace>();
  object->meta.name = name;
  object->meta.labels = std::move(labels);
  namespaces[name] = std::move(object);
}

void ModelCluster::setHotNodes(std::vector<Symbol> names) {
  hot_nodes = std::move(names);
  scheduler_->setHotNodes(hot_nodes);
}

ModelWorkload& ModelCluster::add(kubeapi::Pod pod, const std::vector<Symbol>& on) {
  pod.meta.labels.set("app", pod.meta.name);
  if (pod.meta.owners.empty())
    pod.meta.owners.push_back({"apps/v1", "ReplicaSet", pod.meta.name, pod.meta.name, true});
  ModelWorkload& workload = workloads.emplace_back(ModelWorkload{std::move(pod), on.size()});
  for (const Symbol& node : on) createPod(workload, node);
  return workload;
}

ModelPod& ModelCluster::createPod(ModelWorkload& workload, const Symbol& running_on) {
  auto object = std::make_shared<kubeapi::Pod>(workload.pod);
  object->meta.uid = "uid-" + std::to_string(++last_pod_);
  std::uint64_t number = hasStableNames(workload) ? 0 : last_pod_;
  do {
    object->meta.name = workload.pod.meta.name.str() + "-" + std::to_string(number++);
  } while (pods.contains(object->meta.name));
  object->meta.creation_time = clock.wallNow() - std::chrono::days(running_on.empty() ? 0 : 1);
  if (!running_on.empty()) {
    object->spec.node_name = running_on;
  } else if (policy_routes && !config.rebalancing.routed_to.empty() &&
             object->spec.scheduler_name.view() == "default-scheduler" &&
             namespaces.at(object->meta.ns)->meta.labels.find("stowage.dev/schedule") != nullptr) {
    object->spec.scheduler_name = config.rebalancing.routed_to;
    object->meta.annotations.set("stowage.dev/routed", "true");
  }
  workload.pods.insert(object->meta.name);
  ModelPod& pod = pods[object->meta.name] = {object, &workload};
  if (!object->spec.node_name.empty()) {
    setReady(pod, true);
    return pod;
  }
  changing_.insert(object->meta.name);
  scheduler_->handle(PodChange{nullptr, object});
  observer->created(pod);
  return pod;
}

void ModelCluster::edit(ModelPod& pod, const std::function<void(kubeapi::Pod&)>& change) {
  auto next = std::make_shared<kubeapi::Pod>(*pod.object);
  change(*next);
  scheduler_->handle(PodChange{std::exchange(pod.object, next), next});
}

void ModelCluster::setReady(ModelPod& pod, bool ready) {
  pod.ready = ready;
  edit(pod, [&](kubeapi::Pod& object) {
    object.status.phase = "Running";
    object.status.conditions = {{"Ready", ready ? "True" : "False", "", "", clock.wallNow()}};
  });
}

void ModelCluster::terminate(ModelPod& pod) {
  if (pod.terminates()) return;
  pod.ready = false;
  changing_.insert(pod.object->meta.name);
  edit(pod, [&](kubeapi::Pod& object) {
    object.meta.deletion_time = clock.wallNow() + pod.workload->grace;
  });
}

void ModelCluster::erasePod(const ModelPod& pod) {
  const kubeapi::PodPtr last = pod.object;
  pod.workload->pods.erase(last->meta.name);
  changing_.erase(last->meta.name);
  pods.erase(last->meta.name);
  scheduler_->handle(PodChange{last, nullptr});
}

void ModelCluster::bind(ModelPod& pod, const Symbol& node) {
  observer->binding(pod, node);
  pod.starts_at = clock.wallNow() + pod.workload->startup;
  edit(pod, [&](kubeapi::Pod& object) { object.spec.node_name = node; });
}

std::int64_t ModelCluster::freeCpu(const Symbol& node) const {
  std::int64_t free = kubeapi::findResource(nodes.at(node)->allocatable, "cpu")->milliValue();
  for (const auto& [name, pod] : pods) free -= pod.node() == node ? pod.cpu() : 0;
  return free;
}

std::vector<const ModelPod*> ModelCluster::podsOn(const Symbol& node) const {
  std::vector<const ModelPod*> found;
  for (const auto& [name, pod] : pods) {
    if (pod.node() == node && pod.object->meta.owners[0].kind.view() != "DaemonSet")
      found.push_back(&pod);
  }
  return found;
}

std::vector<kubeapi::PodPtr> ModelCluster::nominatedOn(const Symbol& node) const {
  scheduling::DumpRequest request;
  request.what = scheduling::DumpRequest::What::kNodes;
  request.name = node.str();
  return scheduler_->dump(request).shown_nodes.at(0).promised;
}

// ---- the other programs ----

int ModelCluster::disruptionsAllowed(const ModelWorkload& workload) const {
  if (!workload.max_unavailable) return 1;
  const auto ready =
      std::ranges::count_if(workload.pods, [&](const Symbol& name) { return pods.at(name).ready; });
  return *workload.max_unavailable + static_cast<int>(ready) - static_cast<int>(workload.replicas);
}

// It prefers the emptiest node, and knows only cpu and cordons.
void ModelCluster::runKubeScheduler(ModelPod& pod) {
  Symbol best;
  for (const auto& [name, node] : nodes) {
    if (!node->unschedulable && freeCpu(name) >= (best.empty() ? pod.cpu() : freeCpu(best)))
      best = name;
  }
  if (!best.empty()) bind(pod, best);
}

void ModelCluster::runKubelets() {
  const base::WallTime now = clock.wallNow();
  for (const Symbol& name : std::set(changing_)) {
    ModelPod& pod = pods.at(name);
    if (const auto& deletion = pod.object->meta.deletion_time) {
      if (pod.node().empty() || now >= *deletion) erasePod(pod);
    } else if (pod.node().empty()) {
      if (pod.object->spec.scheduler_name.view() == "default-scheduler") runKubeScheduler(pod);
    } else if (pod.move_requested && now - *pod.move_requested < std::chrono::minutes(1)) {
      if (operator_runs && disruptionsAllowed(*pod.workload) > 0) terminate(pod);
    } else if (!pod.starts_at) {
      changing_.erase(name);
    } else if (now >= *pod.starts_at) {
      pod.starts_at.reset();
      setReady(pod, !pod.workload->never_ready);
    }
  }
}

void ModelCluster::runControllers() {
  std::map<const ModelWorkload*, std::size_t> terminating;
  for (const Symbol& name : changing_) {
    const ModelPod& pod = pods.at(name);
    if (pod.terminates() && !hasStableNames(*pod.workload)) ++terminating[pod.workload];
  }
  for (ModelWorkload& workload : workloads) {
    if (workload.over_quota || workload.pod.meta.owners[0].kind.view() == "DaemonSet") continue;
    while (workload.pods.size() - terminating[&workload] < workload.replicas) createPod(workload);
  }
}

void ModelCluster::answerScheduler() {
  using scheduling::WriteOutcome;
  for (const auto& request : std::exchange(binder_.requests, {})) {
    scheduler_->handle(scheduling::BindAnswer{request, scheduling::BindOutcome::kBound, {}});
    bind(pods.at(request.pod.name), request.node);
  }
  for (const auto& patch : std::exchange(evictor_.nominations, {})) {
    observer->preempting(pods.at(patch.pod.name));
    status_.patches.push_back(patch);
    scheduler_->handle(scheduling::NominationAnswer{patch.pod, WriteOutcome::kDone, {}});
  }
  for (const auto& patch : std::exchange(status_.patches, {})) {
    ModelPod& pod = pods.at(patch.pod.name);
    if (patch.reason == "Unschedulable") observer->unschedulable(pod);
    if (const auto& node = patch.nominated_node)
      edit(pod, [name = *node](kubeapi::Pod& object) { object.status.nominated_node = name; });
  }
  for (const auto& eviction : std::exchange(evictor_.evictions, {})) {
    scheduler_->handle(scheduling::EvictionAnswer{eviction, WriteOutcome::kDone, {}});
    terminate(pods.at(eviction.victim.name));
  }
}

void ModelCluster::settle() {
  runKubelets();
  runControllers();
  scheduler_->runTimers();
  for (bool more = true; more;) {
    more = scheduler_->scheduleOne();
    answerScheduler();
  }
  runKubelets();
}

base::Duration ModelCluster::tick(base::Duration time) {
  clock.advance(time);
  settle();
  try {
    return rebalancer_hangs ? time : rebalancer_->step();
  } catch (const LeaderDied&) {
    killLeader();
    return time;
  }
}

void ModelCluster::run(base::Duration time, base::Duration each) {
  for (auto turns = time / each; turns > 0; --turns) tick(each);
}

// ---- the rebalancer's port ----

void ModelCluster::mayDie() const {
  if (observer->interrupt()) throw LeaderDied();
}

std::optional<simulation::Snapshot> ModelCluster::snapshot() {
  simulation::Snapshot all;
  all.taken = clock.wallNow();
  all.memory = scheduler_->avoidedNodes();
  for (const auto& [name, object] : namespaces) all.objects.put(object);
  for (const auto& [name, node] : nodes) all.objects.put(node);
  for (const auto& [name, pod] : pods) all.objects.put(pod.object);
  for (const ModelWorkload& workload : workloads) {
    if (!workload.max_unavailable) continue;
    auto budget = std::make_shared<kubeapi::PodDisruptionBudget>();
    budget->meta = workload.pod.meta;
    budget->selector.emplace().requirements.push_back(
        {"app", kubeapi::SelectorOperator::kIn, {workload.pod.meta.name}});
    budget->disruptions_allowed = disruptionsAllowed(workload);
    all.objects.put<kubeapi::PodDisruptionBudget>(std::move(budget));
  }
  return all;
}

std::string ModelCluster::withReservations(Call call) {
  mayDie();
  return call(scheduler_->moves());
}

EvictionResult ModelCluster::evict(const kubeapi::Pod& pod, bool dry_run) {
  using enum EvictionResult::Outcome;
  mayDie();
  const auto found = pods.find(pod.meta.name);
  if (found == pods.end() || found->second.object->meta.uid != pod.meta.uid)
    return {kTryLater, "not found"};
  ModelPod& known = found->second;
  if (api_fault && (dry_run || *api_fault != kUnknown)) return {*api_fault, "a fault"};
  if (known.workload->denies_evictions) return {kRefused, "a webhook denied the request"};
  if (disruptionsAllowed(*known.workload) <= 0) return {kTryLater, "a budget"};
  if (dry_run) {
    observer->dryRunPassed(known);
  } else {
    observer->evicting(known);
    ++evictions;
    terminate(known);
  }
  mayDie();
  return {api_fault.value_or(kDone)};
}

EvictionResult ModelCluster::requestMove(const kubeapi::Pod& pod, bool wanted,
                                         const std::string& /*message*/) {
  mayDie();
  ModelPod& known = pods.at(pod.meta.name);
  known.move_requested.reset();
  if (wanted) {
    observer->evicting(known);
    ++evictions;
    known.move_requested = clock.wallNow();
    changing_.insert(pod.meta.name);
  }
  mayDie();
  return {};
}

}  // namespace stowage::testing
