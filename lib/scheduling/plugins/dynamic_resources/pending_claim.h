// PendingClaim: a ResourceClaim that ClaimBinder has to write for pods that come or leave. In
// kReady it compares the claim with what the pods need, and takes the next step:
//
//   kReady ─ a write ─► kWriting ─ success or conflict ─► kAwaitingWatch ─ new version ─► kReady
//     │                   ├─ an error ──────────────────► kBackingOff ──── its end ─────► kReady
//     │                   └─ the watch comes first ─────► kOvertaken ───── the answer ──► kReady
//     ├─ another scheduler may write ───────────────────► kHolding ─────── its end ─────► kReady
//     ├─ a pod's reservation is to be removed ──────────► kReadingPod ──── the answer ──► kReady
//     └─ no pod is left, and nothing to undo: the claim is forgotten
//
// A new version also ends kBackingOff. kOvertaken takes the next step as kReady does, and kHolding
// notices conflicts.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "scheduling/ports.h"

namespace stowage::scheduling {

struct PendingClaim {
  enum class State : std::uint8_t {
    kReady,
    kWriting,
    kOvertaken,
    kAwaitingWatch,
    kBackingOff,
    kHolding,
    kReadingPod,
  };
  struct Leaving {
    PodRef pod;
    bool unbound = false;  // A direct read from the API server confirmed that the pod is not bound.
  };
  // The details of an allocation that this scheduler has chosen.
  struct Decided {
    Symbol node;
    base::SteadyTime at;
    base::Duration yield_period{};
    base::Duration jitter{};
    std::size_t taints = 0;  // The number of taints on the devices at the decision.
    std::optional<base::SteadyTime> shown_at = {};  // When the watch first showed the allocation.
  };

  // The desired state of the claim.
  Symbol uid;                         // Empty until the claim has been created.
  kubeapi::AllocationPtr allocation;  // The allocation with which the pods were scheduled.
  std::optional<Decided> decided;
  // Set for a claim for extended resources, which the scheduler creates and deletes itself.
  std::optional<kubeapi::DeviceClaim> extended;
  PodRef last_pod;
  std::vector<Symbol> users;     // uids of pending pods
  std::vector<Leaving> leaving;  // to remove from reservedFor
  bool clear_without_finalizer = false;
  // If set, a status write with a higher sequence number must succeed before the pods are bound.
  std::optional<std::uint64_t> confirm_after;

  // The progress towards the desired state.
  State state = State::kReady;
  base::SteadyTime due = base::SteadyTime::max();  // When `state` times out.
  std::string version;                             // The resourceVersion sent with the last write.
  std::uint64_t number = 0;                        // The sequence number of the last write.
  std::uint32_t failures = 0;
  bool queued = false;
};

}  // namespace stowage::scheduling
