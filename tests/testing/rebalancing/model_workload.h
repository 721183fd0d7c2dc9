// ModelWorkload and ModelPod: a controller and its pods in a ModelCluster, which owns them. A test
// changes a workload by its fields. Not thread safe.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "kubeapi/workload_controller.h"

namespace stowage::testing {

using base::Symbol;

struct ModelPod;

struct ModelWorkload {
  // The template, with its controller; the name is the workload's. If the controller is a
  // Deployment, the pods belong to one ReplicaSet for each revision.
  kubeapi::Pod pod;
  std::size_t replicas = 0;
  std::optional<int> max_unavailable = {};  // of its PodDisruptionBudget
  std::optional<int> min_available = {};    // instead
  base::Duration startup = {};
  base::Duration grace = {};
  base::Duration min_ready = {};
  std::int32_t progress_deadline_seconds = 0;

  // A higher revision has another image. Deployments, StatefulSets and StatefulGroups roll it out.
  int revision = 0;
  bool paused = false;
  bool on_delete = false;
  std::size_t partition = 0;
  bool allows_surge = true;       // what a Deployment says; its rollouts always surge
  bool selected_by_hash = false;  // by a Service, in its first revision
  kubeapi::JobFacts job = {};     // the parallelism defaults to `replicas`
  int finished_pods = 0;          // Its budget selects them.
  // A HorizontalPodAutoscaler with a target of 80 %, which never scales down.
  struct Autoscaler {
    std::string resource = "memory";
    int utilization = 70;  // A surge pod lowers it only for cpu.
    std::size_t max_replicas = 10;
  };
  std::optional<Autoscaler> autoscaler = {};

  // What a new pod does while another pod of the workload holds a lock.
  enum class SecondPod : std::uint8_t { kRuns, kCrashes, kWaits };
  SecondPod second_pod = SecondPod::kRuns;
  std::optional<int> broken_revision = {};  // Its pods never become ready.

  bool never_ready = false;                          // its new pods
  std::optional<base::Duration> crashes_after = {};  // its new pods are ready only for this time
  bool over_quota = false;                           // it cannot create pods
  bool denies_evictions = false;                     // by a webhook
  bool defers_evictions = false;                     // the webhook lets only dry runs pass
  bool denies_patches = false;                       // of its pods, by a webhook
  bool unreadable = false;                           // the watch skips its controller
  bool deleted = false;                              // false again: it is recreated, with a new uid

  // ModelCluster writes the rest.

  std::set<Symbol> pods = {};           // names
  std::vector<ModelPod*> members = {};  // the same pods, the oldest first
  int current_revision = 0;             // the last one that was rolled out
  bool collected = false;               // the garbage collector has seen the deletion
  kubeapi::WorkloadControllerPtr controller = {};
  struct ReplicaSet {
    std::size_t replicas = 0;
    kubeapi::WorkloadControllerPtr object = {};
  };
  std::map<int, ReplicaSet> replica_sets = {};  // of a Deployment, by revision

  [[nodiscard]] const kubeapi::OwnerReference& owner() const { return pod.meta.owners[0]; }
  [[nodiscard]] bool is(std::string_view kind) const { return owner().kind.view() == kind; }
  [[nodiscard]] bool hasStableNames() const { return owner().kind.view().starts_with("Stateful"); }
};

struct ModelPod {
  kubeapi::PodPtr object;
  ModelWorkload* workload = nullptr;
  int revision = 0;
  std::size_t ordinal = 0;
  bool ready = false;
  base::WallTime ready_since = {};
  bool released = false;   // its ReplicaSet does not count it
  bool disrupted = false;  // it has the condition DisruptionTarget
  bool counted = false;    // its Job knows that it has failed
  std::optional<base::WallTime> starts_at = {};
  std::optional<base::WallTime> crashes_at = {};
  std::optional<base::WallTime> move_requested = {};
  std::optional<base::WallTime> tries_lock_at = {};  // It is unset once the pod has the lock.
  int crashes = 0;

  [[nodiscard]] const Symbol& node() const { return object->spec.node_name; }
  [[nodiscard]] bool terminates() const { return object->meta.deletion_time.has_value(); }
  [[nodiscard]] std::int64_t cpu() const { return milliCpuOf(object->spec.containers[0]); }

  static std::int64_t milliCpuOf(const kubeapi::Container& container) {
    static const Symbol cpu("cpu");
    const auto* amount = kubeapi::findResource(container.requests, cpu);
    return amount == nullptr ? 0 : amount->milliValue();
  }
};

}  // namespace stowage::testing
