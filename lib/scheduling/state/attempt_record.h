// AttemptRecord: what is remembered of a scheduling attempt until it ends, and its end in metrics
// and traces. Plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/clock.h"
#include "scheduling/metrics/attempt_trace.h"
#include "scheduling/state/context.h"

namespace stowage::scheduling {

struct AttemptRecord {
  std::uint32_t profile = 0;  // its number
  std::uint32_t attempts = 0;
  base::SteadyTime started{};
  DecisionTimes times = {};
  Symbol node = {};  // that was selected; empty: none
  std::optional<base::SteadyTime> bind_started = std::nullopt;
};

void attemptEnded(Context& context, const PodRef& pod, const AttemptRecord& attempt,
                  AttemptResult result, std::string_view message);

}  // namespace stowage::scheduling
