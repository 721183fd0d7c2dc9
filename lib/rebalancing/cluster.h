// Cluster: the port through which the rebalancer sees and acts. Calls come from the rebalancer's
// thread, and may block it.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "simulation/snapshot.h"

namespace stowage::scheduling {
class MoveReservations;
}

namespace stowage::rebalancing {

struct EvictionResult {
  enum class Outcome : std::uint8_t {
    kDone,
    kTryLater,      // 429, as from a PodDisruptionBudget
    kRefused,       // for this pod, as by a webhook
    kNoPermission,  // for any pod
    kUnknown,       // no answer: the pod may be evicted
  };
  Outcome outcome = Outcome::kDone;
  std::string message = {};
};

class Cluster {
 public:
  virtual ~Cluster() = default;

  // With the features and Scheduler::avoidedNodes(). nullopt: the scheduler is not ready.
  virtual std::optional<simulation::Snapshot> snapshot() = 0;
  // Runs `call` between two decisions, and returns its refusal, or that the scheduler is busy.
  // `call` may then still run, so it owns what it uses.
  using Call = std::function<std::string(scheduling::MoveReservations&)>;
  virtual std::string withReservations(Call call) = 0;

  // One request to the eviction API, with the pod's UID.
  virtual EvictionResult evict(const kubeapi::Pod& pod, bool dry_run) = 0;
  // Sets or withdraws the condition that asks the operator to move a member.
  virtual EvictionResult requestMove(const kubeapi::Pod& pod, bool wanted,
                                     const std::string& message) = 0;
};

}  // namespace stowage::rebalancing
