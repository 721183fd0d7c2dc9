// These functions check and prepare a pod or gang member before its scheduling attempt.
// Single-threaded.
#pragma once

#include <optional>
#include <string_view>

#include "scheduling/state/context.h"
#include "scheduling/state/failure_handler.h"

namespace stowage::scheduling {

// Runs the PreEnqueue plugins. If an object that the pod needs is missing, returns until when the
// pod waits for it without an attempt.
std::optional<base::SteadyTime> runPreEnqueue(Context& context, QueuedPod& entry);
// Requeues the pod after a change of an object that it refers to, or of that reference in its
// status.
void requeueForOwnObject(Context& context, QueuedPod& entry, std::string_view event);

// Recomputes the pod's shape (its requests and constraints) if that depends on other objects, such
// as ResourceClaims.
void refreshShape(Context& context, QueuedPod& entry);

std::optional<Failure> cannotBeTried(const Context& context, const QueuedPod& entry);

}  // namespace stowage::scheduling
