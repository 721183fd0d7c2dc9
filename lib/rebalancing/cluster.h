// Cluster is the interface through which the rebalancer reads and changes the cluster. Calls come
// from the rebalancer's thread, and may block it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/status.h"
#include "snapshot/snapshot.h"

namespace stowage::scheduling {
class MoveReservations;
}

namespace stowage::rebalancing {

// After this time the API server carries out no eviction or patch that it has left unanswered.
inline constexpr base::Duration kEvictionLifetime = std::chrono::seconds(30);

// The response to an eviction or a patch.
struct EvictionResult {
  enum class Outcome : std::uint8_t {
    kDone,
    kTryLater,      // 429, as from a PodDisruptionBudget
    kRefused,       // The request is refused for this pod, for example by a webhook.
    kNoPermission,  // The request would be refused for any pod.
    kUnknown,       // no answer: the pod may be evicted
    // A webhook denied an eviction whose dry run had passed. Operators do that, and then remove
    // the pod themselves.
    kDeferred,
  };
  Outcome outcome = Outcome::kDone;
  std::string message = {};
};

struct ReservationResult {
  enum class Outcome : std::uint8_t {
    kDone,
    kRefused,
    kBusy,  // the scheduling thread gave no answer: the call may have run
  };
  Outcome outcome = Outcome::kDone;
  std::string message = {};
};

// A pod, or one of snapshot::kControllerResources.
struct ObjectName {
  const snapshot::ControllerResource* controller = nullptr;  // null: a pod
  base::Symbol ns;
  base::Symbol name;
};

// The History as its ConfigMap holds it.
struct StoredHistory {
  std::string json;     // empty: nothing is stored yet
  std::string version;  // the resourceVersion
};

class Cluster {
 public:
  virtual ~Cluster() = default;

  // Reads the watches, which may be behind the API server. The result includes the controllers, the
  // features and Scheduler::avoidedNodes(). An error says what the scheduler waits for.
  virtual base::Result<snapshot::Snapshot> snapshot() = 0;
  // Runs the job on another thread. Of this interface, it calls only the next three functions.
  virtual void runInBackground(std::function<void()> job) = 0;
  // Asks metrics.k8s.io for the usage of all pods. Fails with kNotFound if that API is not served,
  // and with kForbidden if the scheduler may not read it.
  virtual base::Result<std::shared_ptr<const snapshot::UsageSample>> podUsage() = 0;
  // Returns the ConfigMap of snapshot/autoscaler_status.h as JSON, from the API server.
  virtual base::Result<std::string> autoscalerStatus() = 0;
  // Lists the pods that have succeeded, which the watch leaves out. Their Jobs may run again.
  virtual base::Result<std::vector<kubeapi::PodPtr>> succeededPods() = 0;
  // The object's resourceVersion on the API server; empty: there is no such object. kForbidden:
  // the scheduler may not read the resource.
  virtual base::Result<std::string> versionOf(const ObjectName& object) = 0;

  // Runs `call`, which returns its refusal or "", between two decisions. After kBusy it may still
  // run, so it owns what it uses.
  using Call = std::function<std::string(scheduling::MoveReservations&)>;
  virtual ReservationResult withReservations(Call call) = 0;

  // One request to the eviction API, with the pod's UID. For a released pod also with its
  // resourceVersion, so that a late eviction cannot hit a pod that was given back.
  virtual EvictionResult evict(const kubeapi::Pod& pod, bool dry_run) = 0;
  // One of the patches of snapshot/released_pods.h. kTryLater: the pod has changed.
  virtual EvictionResult patchPod(const kubeapi::Pod& pod, const std::string& patch,
                                  bool dry_run) = 0;
  // Sets or withdraws the condition that asks the operator to move a member.
  virtual EvictionResult requestMove(const kubeapi::Pod& pod, bool wanted,
                                     const std::string& message) = 0;

  // loadHistory() and saveHistory() fail with kForbidden if the API server refuses to store the
  // history.

  // Creates the ConfigMap if there is none.
  virtual base::Result<StoredHistory> loadHistory() = 0;
  // Returns the new version. kConflict: the ConfigMap no longer has `history.version`.
  virtual base::Result<std::string> saveHistory(const StoredHistory& history) = 0;
};

}  // namespace stowage::rebalancing
