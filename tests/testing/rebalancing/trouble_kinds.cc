// This file lists everything that Troubles can inject: faults, which last for some time, and
// incidents, which change an object once.
#include <array>

#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/rebalancing/troubles.h"

namespace stowage::testing {
namespace {

using End = std::function<void()>;

template <typename T>
End setFor(T& field, std::type_identity_t<T> value) {
  T before = std::exchange(field, std::move(value));
  return [&field, before] { field = before; };
}

template <typename T>
End setForAll(ModelCluster& cluster, T ModelWorkload::* field, std::type_identity_t<T> value) {
  for (ModelWorkload& workload : cluster.workloads) workload.*field = value;
  return [&cluster, field] {
    for (ModelWorkload& workload : cluster.workloads) workload.*field = {};
  };
}

}  // namespace

const std::vector<Troubles::Kind>& Troubles::kinds() {
  using enum rebalancing::EvictionResult::Outcome;
  using std::chrono::seconds;
  using T = Troubles;
  static const std::vector<Kind> all = {
      // These faults affect the replacement pods of all workloads.
      {"the registry is down", 6, [](T& t) { return setFor(t.cluster_.registry_down, true); }},
      {"a webhook refuses all pods", 4,
       [](T& t) { return setForAll(t.cluster_, &ModelWorkload::over_quota, true); }},
      {"new pods crash", 2,
       [](T& t) { return setForAll(t.cluster_, &ModelWorkload::crashes_after, seconds(10)); }},
      {"a zone is lost", 3,
       [](T& t) {
         const Symbol zone("z" + std::to_string(t.random_.below(3)));
         const std::size_t most = t.random_.oneIn(3) ? 3 + t.random_.below(2) : 100;
         std::vector<Symbol> lost;
         for (const auto& [name, node] : t.cluster_.nodes) {
           if (*node->meta.labels.find("topology.kubernetes.io/zone") == zone && lost.size() < most)
             lost.push_back(name);
         }
         return t.cutOff(lost);
       },
       false, true},
      {"the policy routes no pod", 1, [](T& t) { return setFor(t.cluster_.policy_routes, false); }},
      // These faults affect one workload.
      {"a quota refuses pods", 3, [](T& t) { return setFor(t.victim().over_quota, true); }},
      {"pods do not become ready", 2, [](T& t) { return setFor(t.victim().never_ready, true); }},
      {"a webhook denies evictions", 1,
       [](T& t) { return setFor(t.victim().denies_evictions, true); }},
      {"a budget allows nothing", 1, [](T& t) { return setFor(t.victim().max_unavailable, 0); }},
      {"a controller cannot be read", 2, [](T& t) { return setFor(t.victim().unreadable, true); }},
      // With these faults, a component fails, hangs or responds late.
      {"the API server is unavailable", 4, [](T& t) { return setFor(t.cluster_.api_down, true); },
       true},
      {"writes get no answer", 3,
       [](T& t) {
         t.cluster_.eviction_delay = seconds(t.random_.oneIn(2) ? 0 : 1 + t.random_.below(15));
         return setFor(t.cluster_.answers_lost, true);
       },
       true},
      {"the eviction API fails", 3,
       [](T& t) {
         constexpr std::array kFaults = {kTryLater, kUnknown, kUnknown, kNoPermission};
         return setFor(t.cluster_.api_fault, t.random_.anyOf(kFaults));
       },
       true},
      {"the scheduling thread is busy", 3,
       [](T& t) {
         t.cluster_.busy_calls_wait = t.random_.oneIn(2);
         return setFor(t.cluster_.loop_busy, true);
       },
       true},
      {"a node is unreachable", 3,
       [](T& t) {
         for (const auto& step : t.cluster_.plan().steps) {
           if (step.phase == rebalancing::Phase::kRunning && t.cluster_.nodes.contains(step.node))
             return t.cutOff({t.random_.oneIn(2) ? step.node : t.random_.anyOf(step.moves).to});
         }
         return t.cutOff({t.random_.anyOf(t.cluster_.nodes).first});
       }},
      {"the operator is down", 1, [](T& t) { return setFor(t.cluster_.operator_runs, false); }},
      {"the controllers are down", 1,
       [](T& t) {
         // This fault is not combined with stale watches, because then neither the pods nor the
         // controller's status would show that a workload lacks a pod.
         return t.lag_ > 0 ? End() : setFor(t.cluster_.controllers_run, false);
       }},
      {"the rebalancer hangs", 1, [](T& t) { return setFor(t.cluster_.rebalancer_hangs, true); }},
      {"the rebalancer throws", 1, [](T& t) { return setFor(t.cluster_.throws, true); }},
      {"the lists are missing", 1, [](T& t) { return setFor(t.cluster_.lists_missing, true); }},
      {"the watches are behind", 4, [](T& t) { return t.delayWatches(); }},
      // The scheduler lacks a permission.
      {"the history is forbidden", 2,
       [](T& t) { return setFor(t.cluster_.may_store_history, false); }},
      {"the controllers are forbidden", 1,
       [](T& t) { return setFor(t.cluster_.may_read_controllers, false); }},
      {"one kind of controller is forbidden", 1,
       [](T& t) {
         return setFor(t.cluster_.refused_kinds,
                       {t.random_.anyOf(snapshot::kControllerResources).id});
       }},
  };
  return all;
}

const std::vector<Troubles::Incident>& Troubles::incidents() {
  using T = Troubles;
  static const std::vector<Incident> all = {
      {"a node changes", 4, [](T& t) { t.disturbNode(); }},
      {"a pod changes", 4, [](T& t) { t.disturbPod(); }},
      {"a workload arrives", 5,
       [](T& t) { t.random_.newWorkload(true).replicas = 1 + t.random_.below(2); }},
      {"the mode changes", 1,
       [](T& t) { t.random_.configure(t.random_.oneIn(2) ? "DryRun" : "Enabled"); }},
      {"a namespace loses a label", 1,
       [](T& t) {
         const char* kept = t.random_.oneIn(2) ? "stowage.dev/rebalance" : "stowage.dev/schedule";
         t.cluster_.setNamespace("default", labels({{kept, "true"}}));
       }},
      {"the leader changes", 3, [](T& t) { t.changeLeader(); }},
      {"a scale-up", 2, [](T& t) { ++t.victim().replicas; }},
      {"a scale-down", 3, [](T& t) { t.scaleDown(); }},
      {"a rollout", 2,
       [](T& t) {
         ModelWorkload& workload = t.victim();
         if (!workload.is("Job") && !workload.is("CloneSet")) ++workload.revision;
       }},
      {"a held rollout", 2, [](T& t) { t.random_.holdRollout(t.victim()); }},
      {"a template grows", 1,
       [](T& t) {
         // Only a ReplicaSet is changed, because other kinds would roll out a new revision.
         ModelWorkload& workload = t.victim();
         auto& requests = workload.pod.spec.containers[0].requests;
         if (workload.is("ReplicaSet")) requests = {{"cpu", kubeapi::Quantity::fromMilli(2000)}};
       }},
      {"a controller is deleted", 1, [](T& t) { t.victim().deleted = true; }},
      {"a controller is recreated", 2, [](T& t) { t.cluster_.recreate(t.victim()); }},
  };
  return all;
}

}  // namespace stowage::testing
