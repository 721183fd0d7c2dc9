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
    bool unbound = false;  // the API server has said so, not only the cache
  };
  // Of an allocation that this scheduler has chosen.
  struct Decided {
    Symbol node;
    base::SteadyTime at;
    base::Duration yield_period{};
    base::Duration jitter{};
    std::size_t taints = 0;                         // of its devices
    std::optional<base::SteadyTime> shown_at = {};  // by the watch
  };

  // What the pods need.
  Symbol uid;                         // empty: the claim has yet to be created
  kubeapi::AllocationPtr allocation;  // that the pods were decided with
  std::optional<Decided> decided;
  std::optional<kubeapi::DeviceClaim> extended;  // the scheduler creates and deletes the claim
  PodRef last_pod;
  std::vector<Symbol> users;     // uids of pending pods
  std::vector<Leaving> leaving;  // to remove from reservedFor
  bool clear_without_finalizer = false;
  std::optional<std::uint64_t> confirm_after;  // a write of the status after this one must succeed

  // How far that has come.
  State state = State::kReady;
  base::SteadyTime due = base::SteadyTime::max();  // the end of the state
  std::string version;                             // that the last write named
  std::uint64_t number = 0;                        // of that write
  std::uint32_t failures = 0;
  bool queued = false;
};

}  // namespace stowage::scheduling
