#include "testing/rebalancing/model_cluster.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "drains/drain_controller.h"
#include "kubeapi/node_rules.h"

namespace stowage::testing {

using scheduling::PodChange;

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
  late_calls_.clear();
  last_drained_.clear();
  if (last_write_) former_write_ = std::exchange(last_write_, std::nullopt);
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
  rebalancer_ = std::make_unique<rebalancing::Rebalancer>(
      static_cast<Cluster&>(*this), clock, events, metrics,
      drains::drainController([this] { return drainSummary(); }));
  rebalancer_->configure(config);
  webhook = std::make_unique<ModelWebhook>(*this);
  observer->leaderChanged();
}

// ---- objects ----

void ModelCluster::setNode(const kubeapi::NodePtr& node) {
  const auto next = std::make_shared<kubeapi::Node>(*node);
  next->meta.resource_version = nextVersion();
  scheduler_->handle(scheduling::NodeChange{std::exchange(nodes[next->meta.name], next), next});
}

void ModelCluster::removeNode(const Symbol& name) {
  for (auto next = pods.begin(); next != pods.end();) {
    ModelPod& pod = (next++)->second;
    if (pod.node() == name) erasePod(pod);
  }
  unreachable_.erase(name);
  if (nodes.contains(name)) removeNodeObject(name);
}

void ModelCluster::removeNodeObject(const Symbol& name) {
  scheduler_->handle(scheduling::NodeChange{nodes.extract(name).mapped(), nullptr});
}

void ModelCluster::setReachable(const Symbol& name, bool reachable) {
  if (reachable != unreachable_.contains(name)) return;
  auto node = std::make_shared<kubeapi::Node>(*nodes.at(name));
  node->conditions.at(0).status = reachable ? "True" : "Unknown";
  const Symbol key("node.kubernetes.io/unreachable");
  if (reachable) {
    unreachable_.erase(name);
    std::erase_if(node->taints, [&](const auto& taint) {
      return taint.key == key || taint.key == "node.kubernetes.io/not-ready";
    });
  } else {
    unreachable_[name] = clock.wallNow();
    node->taints.push_back({key, "", kubeapi::TaintEffect::kNoSchedule});
  }
  setNode(node);
  if (reachable) return;
  for (auto& [pod_name, pod] : pods) {
    if (pod.node() != name || pod.terminates()) continue;
    setReady(pod, false);
    pod.starts_at = clock.wallNow();
    changing_.insert(pod_name);
  }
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
  std::size_t ordinal = 0;
  while (workload.hasStableNames() &&
         std::ranges::count(workload.members, ordinal, &ModelPod::ordinal) > 0)
    ++ordinal;
  // Raise the replicas of the Deployment's ReplicaSet too, or it would delete the extra pod.
  if (workload.is("Deployment")) ++workload.replica_sets[workload.revision].replicas;
  return createPodOf(workload, workload.revision, ordinal, running_on);
}

ModelPod& ModelCluster::createPodOf(ModelWorkload& workload, int revision, std::size_t ordinal,
                                    const Symbol& running_on) {
  auto object = std::make_shared<kubeapi::Pod>(workload.pod);
  stamp(workload, revision, *object);
  object->meta.uid = "uid-" + std::to_string(++last_pod_);
  object->meta.resource_version = nextVersion();
  object->meta.name = workload.pod.meta.name.str() + "-" +
                      std::to_string(workload.hasStableNames() ? ordinal : last_pod_);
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
  ModelPod& pod = pods[object->meta.name] = {object, &workload, revision, ordinal};
  workload.members.push_back(&pod);
  if (!object->spec.node_name.empty()) {
    setReadySince(pod, true, *object->meta.creation_time);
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
  next->meta.resource_version = nextVersion();
  const kubeapi::PodPtr before = std::exchange(pod.object, next);
  scheduler_->handle(PodChange{before, next});
  if (webhook_works) webhook->observe(before, *next);
}

void ModelCluster::setReadySince(ModelPod& pod, bool ready, base::WallTime since) {
  pod.ready = ready && !pod.terminates();
  pod.ready_since = since;
  edit(pod, [&](kubeapi::Pod& object) {
    object.status.phase = "Running";
    object.status.conditions = {{"Ready", ready ? "True" : "False", "", "", since}};
  });
}

void ModelCluster::setReady(ModelPod& pod, bool ready) {
  setReadySince(pod, ready, clock.wallNow());
}

void ModelCluster::terminate(ModelPod& pod) {
  if (pod.terminates()) return;
  pod.ready = false;
  changing_.insert(pod.object->meta.name);
  edit(pod, [&](kubeapi::Pod& object) {
    object.meta.deletion_time = clock.wallNow() + pod.workload->grace;
  });
  // With a podFailurePolicy, the Job controller waits for the pod's exit code.
  if (pod.workload->job.failure_rules.empty()) countFailure(pod);
}

void ModelCluster::erasePod(ModelPod& pod) {
  countFailure(pod);
  const kubeapi::PodPtr last = pod.object;
  pod.workload->pods.erase(last->meta.name);
  std::erase(pod.workload->members, &pod);
  changing_.erase(last->meta.name);
  pods.erase(last->meta.name);
  scheduler_->handle(PodChange{last, nullptr});
}

void ModelCluster::bind(ModelPod& pod, const Symbol& node) {
  observer->binding(pod, node);
  pod.starts_at = clock.wallNow() + pod.workload->startup;
  if (pod.workload->second_pod != ModelWorkload::SecondPod::kRuns)
    pod.tries_lock_at = clock.wallNow();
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

std::vector<kubeapi::PodPtr> ModelCluster::waitingFor(const Symbol& node) const {
  scheduling::DumpRequest request;
  request.what = scheduling::DumpRequest::What::kNodes;
  request.name = node.str();
  const scheduling::StateDump dump = scheduler_->dump(request);
  std::vector<kubeapi::PodPtr> waiting = dump.shown_nodes.at(0).promised;
  for (const auto& [pod, assumed] : dump.shown_nodes.at(0).pods) {
    const auto known = pods.find(pod->meta.name);
    if (assumed && known != pods.end() && known->second.object->spec.node_name.empty())
      waiting.push_back(pod);
  }
  return waiting;
}

// ---- kube-scheduler, kubelets and the operator ----

void ModelCluster::setUnschedulable(ModelPod& pod, const std::string& message) {
  const auto& conditions = pod.object->status.conditions;
  if (!conditions.empty() && (message.empty() || conditions[0].message == message)) return;
  edit(pod, [&](kubeapi::Pod& object) {
    object.status.conditions = {{"PodScheduled", "False", "Unschedulable", message, {}}};
  });
}

// This model of kube-scheduler prefers the emptiest node, and considers only CPU, cordons,
// nodeSelectors and unreachable nodes. For a spread constraint, it assumes that all schedulable
// nodes are in the same zone as the workload's other pods.
void ModelCluster::runKubeScheduler(ModelPod& pod) {
  Symbol best;
  for (const auto& [name, node] : nodes) {
    if (node->unschedulable || unreachable_.contains(name) ||
        !kubeapi::selectsNode(pod.object->spec.node_selector, {}, node->meta.labels, name))
      continue;
    if (freeCpu(name) >= (best.empty() ? pod.cpu() : freeCpu(best))) best = name;
  }
  if (best.empty()) return setUnschedulable(pod);
  // The constraint ignores terminating pods. However, a pod that it has rejected is retried only
  // when another pod of the workload has been removed.
  const std::string skewed = "1 node(s) didn't match pod topology spread constraints";
  const auto& conditions = pod.object->status.conditions;
  const bool was_rejected = !conditions.empty() && conditions[0].message == skewed;
  const auto is_counted = [&](const ModelPod* other) {
    return nodes.contains(other->node()) && (was_rejected || !other->terminates());
  };
  if (!pod.object->spec.spread.empty() && std::ranges::any_of(pod.workload->members, is_counted))
    return setUnschedulable(pod, skewed);
  bind(pod, best);
}

// Lets the pod try to take its application's exclusive lock. If that fails and the container
// crashes, the kubelet restarts it after 10 seconds, and doubles that delay up to five minutes.
void ModelCluster::tryLock(ModelPod& pod) {
  if (pod.crashes > 0)
    edit(pod, [&](kubeapi::Pod& object) { object.status.restarts = pod.crashes; });
  const auto has_lock = [&](const ModelPod* other) {
    return !other->node().empty() && !other->tries_lock_at &&
           !switched_off.contains(other->node()) &&
           (!other->terminates() || other->object->meta.deletion_time > clock.wallNow());
  };
  if (std::ranges::none_of(pod.workload->members, has_lock)) {
    pod.tries_lock_at.reset();
    pod.starts_at = clock.wallNow() + pod.workload->startup;
  } else if (pod.workload->second_pod == ModelWorkload::SecondPod::kCrashes) {
    pod.tries_lock_at =
        clock.wallNow() + std::chrono::seconds(std::min(300, 10 << std::min(pod.crashes++, 5)));
  }
}

void ModelCluster::runKubelet(ModelPod& pod) {
  const base::WallTime now = clock.wallNow();
  const ModelWorkload& workload = *pod.workload;
  if (const auto lost = unreachable_.find(pod.node()); lost != unreachable_.end()) {
    if (now - lost->second < std::chrono::minutes(5) || workload.is("DaemonSet")) return;
    pod.disrupted = true;
    terminate(pod);
  } else if (switched_off.contains(pod.node())) {
    return;
  } else if (const auto& deletion = pod.object->meta.deletion_time) {
    if (pod.node().empty() || pod.tries_lock_at || now >= *deletion) erasePod(pod);
  } else if (pod.node().empty()) {
    if (pod.object->spec.scheduler_name.view() == "default-scheduler") runKubeScheduler(pod);
  } else if (pod.move_requested && now - *pod.move_requested < std::chrono::minutes(1)) {
    if (operator_runs && !workload.paused && disruptionsAllowed(workload) > 0)
      carryOutEviction(pod);
  } else if (pod.tries_lock_at) {
    if (now >= *pod.tries_lock_at) tryLock(pod);
  } else if (pod.starts_at) {
    if (now < *pod.starts_at || registry_down) return;
    pod.starts_at.reset();
    setReady(pod, !workload.never_ready && pod.revision != workload.broken_revision);
    if (workload.crashes_after) pod.crashes_at = now + *workload.crashes_after;
  } else if (!pod.crashes_at) {
    changing_.erase(pod.object->meta.name);
  } else if (now >= *pod.crashes_at) {
    pod.crashes_at.reset();
    setReady(pod, false);
  }
}

void ModelCluster::runKubelets() {
  std::vector names(changing_.begin(), changing_.end());
  for (std::size_t i = names.size(); luck && i > 1; --i)
    std::swap(names[i - 1], names[luck->below(i)]);
  for (const Symbol& name : names) runKubelet(pods.at(name));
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
    if (patch.reason == "Unschedulable") {
      observer->unschedulable(pod);
      setUnschedulable(pod);
    }
    if (const auto& node = patch.nominated_node)
      edit(pod, [name = *node](kubeapi::Pod& object) { object.status.nominated_node = name; });
  }
  for (const auto& eviction : std::exchange(evictor_.evictions, {})) {
    scheduler_->handle(scheduling::EvictionAnswer{eviction, WriteOutcome::kDone, {}});
    terminate(pods.at(eviction.victim.name));
  }
}

void ModelCluster::settle() {
  if (webhook_works) webhook->flush();
  runLateCalls();
  runKubelets();
  if (controllers_run) runControllers();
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
  observer->settled();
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

}  // namespace stowage::testing
