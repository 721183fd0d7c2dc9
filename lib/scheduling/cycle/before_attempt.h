// What comes before the decision about a popped pod, alone or in a gang. Single-threaded.
#pragma once

#include <optional>
#include <string_view>

#include "scheduling/state/context.h"
#include "scheduling/state/failure_handler.h"

namespace stowage::scheduling {

// PreEnqueue. If a plugin misses an object, returns until when the pod waits for it without an
// attempt.
std::optional<base::SteadyTime> runPreEnqueue(Context& context, QueuedPod& entry);
// An object that the pod names has changed, or its name in the pod's status.
void requeueForOwnObject(Context& context, QueuedPod& entry, std::string_view event);

// Gives the pod the shape that its other objects have now.
void refreshShape(Context& context, QueuedPod& entry);

std::optional<Failure> cannotBeTried(const Context& context, const QueuedPod& entry);

}  // namespace stowage::scheduling
