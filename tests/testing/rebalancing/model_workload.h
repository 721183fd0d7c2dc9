// ModelWorkload is a controller in a ModelCluster, and ModelPod is one of its pods. The cluster
// owns both. A test changes a workload by setting its fields. Not thread safe.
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
  // The pod template, with an owner reference to its controller. Its name is the workload's name. A
  // Deployment has one ReplicaSet for each revision.
  kubeapi::Pod pod;
  std::size_t replicas = 0;
  // Setting one of these two fields gives the workload a PodDisruptionBudget.
  std::optional<int> max_unavailable = {};
  std::optional<int> min_available = {};
  base::Duration startup = {};
  base::Duration grace = {};
  base::Duration min_ready = {};
  std::int32_t progress_deadline_seconds = 0;

  // A higher revision has another image. Deployments, StatefulSets and StatefulGroups roll it out.
  int revision = 0;
  bool paused = false;
  bool on_delete = false;
  std::size_t partition = 0;
  // This sets only the strategy in the Deployment's spec. Simulated rollouts always surge.
  bool allows_surge = true;
  bool selected_by_hash = false;  // A Service selects the pod-template-hash of the first revision.
  kubeapi::JobFacts job = {};     // The parallelism defaults to `replicas`.
  int finished_pods = 0;          // The PodDisruptionBudget also selects this many finished pods.
  // A HorizontalPodAutoscaler with a target of 80 %, which never scales down.
  struct Autoscaler {
    std::string resource = "memory";
    int utilization = 70;  // A surge pod lowers the utilization only if the resource is CPU.
    std::size_t max_replicas = 10;
  };
  std::optional<Autoscaler> autoscaler = {};

  // Some applications take an exclusive lock. SecondPod is the behaviour of a new pod while another
  // pod of the workload holds that lock.
  enum class SecondPod : std::uint8_t { kRuns, kCrashes, kWaits };
  SecondPod second_pod = SecondPod::kRuns;
  std::optional<int> broken_revision = {};  // The pods of this revision never become ready.

  bool never_ready = false;                          // New pods never become ready.
  std::optional<base::Duration> crashes_after = {};  // New pods stay ready only for this time.
  bool over_quota = false;                           // The controller cannot create pods.
  bool denies_evictions = false;                     // An admission webhook denies evictions.
  bool defers_evictions = false;  // An admission webhook allows only dry-run evictions.
  bool denies_patches = false;    // An admission webhook denies patches of the pods.
  bool unreadable = false;        // The watch omits the controller.
  // Setting this back to false recreates the controller with a new UID.
  bool deleted = false;

  // ModelCluster maintains the remaining fields.

  std::set<Symbol> pods = {};           // The names of the pods.
  std::vector<ModelPod*> members = {};  // The same pods, from oldest to newest.
  int current_revision = 0;             // The last revision whose rollout has completed.
  bool collected = false;               // The garbage collector has seen the deletion.
  kubeapi::WorkloadControllerPtr controller = {};
  struct ReplicaSet {
    std::size_t replicas = 0;
    kubeapi::WorkloadControllerPtr object = {};
  };
  std::map<int, ReplicaSet> replica_sets = {};  // A Deployment's ReplicaSets, by revision.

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
  bool released = false;   // The pod is detached from its ReplicaSet.
  bool disrupted = false;  // The pod has the condition DisruptionTarget.
  bool counted = false;    // The pod's Job has counted it as failed.
  std::optional<base::WallTime> starts_at = {};
  std::optional<base::WallTime> crashes_at = {};
  std::optional<base::WallTime> move_requested = {};
  // The time of the pod's next attempt to take the lock. Unset once the pod has the lock.
  std::optional<base::WallTime> tries_lock_at = {};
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
