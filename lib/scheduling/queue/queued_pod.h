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
  kWaitingForExtenders,  // due, but too many pods are already waiting for extenders
  kBackoff,              // an event may have helped; waits for its backoff to end
  kErrorBackoff,         // likewise after an error or an extender's refusal; never tried early
  kUnschedulable,        // waits for an event that may help
  kGated,                // has scheduling gates
  kInFlight,             // being decided or bound
};
// Returns the name that users see: "active", "backoff", "unschedulable", "gated" or "inFlight".
const char* nameOf(Place place);

// A pod is rejected without an attempt if an equivalent pod has just failed
// (cycle/known_failures.h). Owed says what the scheduler must still do for the skipped pod.
enum class Owed : std::uint8_t {
  kNothing,
  kReport,   // Write its condition and event, with the other pod's message.
  kAttempt,  // Try the pod. The other pod requested less, so its message does not apply.
};

class PodSignature;

struct QueuedPod {
  // ---- what it is ----
  kubeapi::PodPtr pod;
  std::uint32_t profile = 0;
  ShapeId shape = kNoShape;
  // The signature is computed on demand, and reset to null when the pod changes.
  std::shared_ptr<PodSignature> signature;

  // ---- where it is ----
  Place place = Place::kNone;
  std::size_t heap_position = 0;  // in the list or heap of its place
  base::SteadyTime queued_at{};   // when it last entered the queue
  std::uint64_t turn = 0;         // how many pods had been tried by then
  std::uint64_t sequence = 0;     // how many had entered by then
  base::SteadyTime backoff_until{};
  bool completes_gang = false;  // its gang is bound in part: it goes first within its priority
  // The pod is in kErrorBackoff because PodPlugin::preEnqueue() found an object missing.
  bool waits_for_object = false;

  // ---- its attempts ----
  std::optional<base::SteadyTime> first_attempt;
  std::uint32_t attempts = 0;
  std::uint32_t unschedulable_count = 0;  // attempts that found no node; lengthens the backoff
  std::uint32_t consecutive_errors = 0;   // likewise, after errors
  std::uint32_t errors_before = 0;        // consecutive_errors when it was last unschedulable
  std::uint32_t faults = 0;               // exceptions while it was handled
  bool moved_by_flush = false;            // the present attempt has no reason but the timeout
  // The pod's condition has reported that its namespace is being throttled.
  bool told_of_share = false;
  // The pod has had its one wait for the new nodes of its group (cycle/new_group_nodes.h).
  bool waited_for_nodes = false;
  // A binding plugin failed on these nodes, so other nodes are preferred.
  std::vector<base::Symbol> failed_nodes;
  base::Symbol yielded_to;  // the other scheduler that last took the capacity chosen for it

  // ---- while it is unschedulable ----
  PluginSet unschedulable_plugins = 0;  // the plugins that rejected it: their events may help
  PluginSet counted = 0;  // the plugins under which the gauge unschedulable_pods counts the pod
  // The time of the pod's last FailedScheduling event, or else when this entry was created.
  base::SteadyTime event_at{};

  // ---- while preemption frees a node for it: SchedulingQueue::hold() to release() ----
  bool held = false;  // no event and no timer moves it
  // The event label of an update of the pod during the hold, or empty if there was none.
  std::string_view update_in_hold;
  bool requeued_in_hold = false;  // Some event would have requeued the pod during the hold.

  // ---- rejected like another pod (known_failures.h) ----
  Owed owed = Owed::kNothing;
  bool is_owed = false;  // The pod is in KnownFailures' list of skipped pods.
  std::shared_ptr<const std::string> unreported;  // the other pod's message
  bool tried_late = false;  // The current attempt is the one that Owed::kAttempt asked for.
};

}  // namespace stowage::scheduling
