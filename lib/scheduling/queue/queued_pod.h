// QueuedPod: a pod of one of our profiles that is not bound yet, and its history of attempts. The
// queue moves it between these places:
//
//   add() --> gated          has scheduling gates
//     |         | the last gate is removed
//     |         v
//     +-----> active <---------------------- backoff
//               | pop()                         ^ ^
//               v                               | |
//           in flight --- an error -------------+ |
//             |   |                               | an event may help, or five minutes have passed
//             |   +------ no node fits ---> unschedulable
//             v
//           bound, and out of the queue
//
// A pod skips backoff if its time has passed already. When nothing is active, pods in backoff are
// tried early, but not after an error. Owned by SchedulingQueue, whose thread rules apply.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "kubeapi/pod.h"
#include "scheduling/framework/plugin_id.h"
#include "scheduling/shapes/shape_table.h"

namespace stowage::scheduling {

enum class Place : std::uint8_t {
  kNone,                 // between two places
  kActive,               // due
  kWaitingForExtenders,  // active, but its extenders have enough pods to answer for
  kBackoff,              // an event may have helped; waits for its backoff to end
  kErrorBackoff,         // likewise after an error or an extender's refusal; never tried early
  kUnschedulable,        // waits for an event that may help
  kGated,                // has scheduling gates
  kInFlight,             // being decided or bound
};
// For people and metrics: "active", "backoff", "unschedulable", "gated" or "inFlight".
const char* nameOf(Place place);

// A pod is rejected without an attempt while a pod of the same signature has just failed
// (known_failures.h). This is what it still needs afterwards.
enum class Owed : std::uint8_t {
  kNothing,
  kReport,   // condition and event, with the other pod's message
  kAttempt,  // an attempt: the other pod requested less, and its message is not this pod's
};

class PodSignature;

struct QueuedPod {
  // ---- what it is ----
  kubeapi::PodPtr pod;
  std::uint32_t profile = 0;
  ShapeId shape = kNoShape;
  std::shared_ptr<PodSignature> signature;  // null: not needed yet, or the pod has changed

  // ---- where it is ----
  Place place = Place::kNone;
  std::size_t heap_position = 0;  // in the list or heap of its place
  base::SteadyTime queued_at{};   // when it last entered the queue
  std::uint64_t turn = 0;         // how many pods had been tried by then
  std::uint64_t sequence = 0;     // how many had entered by then
  base::SteadyTime backoff_until{};
  bool completes_gang = false;    // its gang is bound in part: it goes first within its priority
  bool waits_for_object = false;  // in kErrorBackoff, since PodPlugin::preEnqueue() misses one

  // ---- its attempts ----
  std::optional<base::SteadyTime> first_attempt;
  std::uint32_t attempts = 0;
  std::uint32_t unschedulable_count = 0;   // attempts that found no node; lengthens the backoff
  std::uint32_t consecutive_errors = 0;    // likewise, after errors
  std::uint32_t errors_before = 0;         // consecutive_errors when it was last unschedulable
  std::uint32_t faults = 0;                // exceptions while it was handled
  bool moved_by_flush = false;             // the present attempt has no reason but the timeout
  bool told_of_share = false;              // it knows that it waits for its namespace's share
  std::vector<base::Symbol> failed_nodes;  // where a binding plugin failed: others go first
  base::Symbol yielded_to;  // the other scheduler that last took the capacity chosen for it

  // ---- while it is unschedulable ----
  PluginSet unschedulable_plugins = 0;  // the plugins that rejected it: their events may help
  PluginSet counted = 0;                // those that the gauge unschedulable_pods counts now
  base::SteadyTime event_at{};  // of its last event FailedScheduling; before that, of its creation

  // ---- while preemption frees a node for it: SchedulingQueue::hold() to release() ----
  bool held = false;                // no event and no timer moves it
  std::string_view update_in_hold;  // its own update that would have moved it; empty: none
  bool requeued_in_hold = false;    // any event would have

  // ---- rejected like another pod (known_failures.h) ----
  Owed owed = Owed::kNothing;
  bool is_owed = false;  // it is in the list of pods that are owed something
  std::shared_ptr<const std::string> unreported;  // the other pod's message
  bool tried_late = false;                        // the present attempt is the one it was owed
};

}  // namespace stowage::scheduling
