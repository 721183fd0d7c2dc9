// The beginnings of the sentences about other schedulers in a pod's condition. A scheduler's name
// follows each. kubectl stowage explain looks for them, because it cannot see the scheduler's
// memory.
#pragma once

#include <string_view>

namespace stowage::scheduling {

inline constexpr std::string_view kYieldedTo = "Capacity that became free was taken by a pod of ";
inline constexpr std::string_view kPreemptionPausedFor =
    "Preemption is paused because the freed capacity went to new pods of ";

}  // namespace stowage::scheduling
