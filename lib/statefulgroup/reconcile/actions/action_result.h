// ActionResult is the outcome of an action, or of a check that precedes it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "statefulgroup/plan/operation.h"
#include "statefulgroup/ports.h"

namespace stowage::statefulgroup {

struct ActionResult {
  enum class End : std::uint8_t {
    kDone,
    kStale,     // the objects that it was planned for have changed: reconcile again at once
    kDenied,    // a PodDisruptionBudget, an agent or a live check does not allow it yet
    kRejected,  // another owner has the name, or the API server refuses it; other members go on
    kFailed,    // with `error`
  } end = End::kDone;
  std::string error;
  // An operation that has begun and is recorded on no pod.
  std::optional<Operation> begun = {};
  // When to try again after kDenied, if that is known.
  std::optional<base::Duration> requeue_after = {};
  // The member keeps its pod: the API server would refuse the next one, or its claims.
  bool recreation_refused = false;

  [[nodiscard]] bool done() const { return end == End::kDone; }
};

// The API server, or an admission policy, refuses the write, and will do so the next time.
bool isRefused(const Answer& answer);

// Interprets the response to a write with preconditions.
ActionResult resultOf(const Answer& answer);

// Interprets the response to a creation. It cannot conflict with another client's change, so
// kConflict and kNotFound are rejections by an admission webhook.
ActionResult resultOfCreation(const Answer& answer);

}  // namespace stowage::statefulgroup
