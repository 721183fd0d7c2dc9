// The part of nextCall() that keeps opposite hooks of stowage-agent apart. An agent orders only the
// hooks of its own pod, and a hook keeps running after its call has ended. Pure.
#pragma once

#include "statefulgroup/plan/next_call.h"

namespace stowage::statefulgroup {

// Returns whether a hook that was started in the member's pod may still be running.
bool mayBeRunning(const Member& member, HookVerb verb, WallTime now);

// Returns the step that sends a `join`, `leave` or `removeShard`, or the one that must come first.
NextCall callInOrder(const HookInput& input, HookCall call, const Member& agent);

}  // namespace stowage::statefulgroup
