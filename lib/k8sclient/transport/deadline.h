// Deadlines for sockets and pipes. They use the system clock rather than an injected one, because
// poll() waits in real time. Thread safe.
#pragma once

#include <algorithm>

#include "base/clock.h"

namespace stowage::k8sclient {

inline base::SteadyTime socketNow() {
  static const base::SystemClock clock;
  return clock.now();
}

// Returns the current time plus `wait`, which is clamped to between zero and one year.
inline base::SteadyTime deadlineIn(base::Duration wait) {
  constexpr base::Duration kYear = std::chrono::hours(24 * 365);
  return socketNow() + std::clamp(wait, base::Duration::zero(), kYear);
}

}  // namespace stowage::k8sclient
