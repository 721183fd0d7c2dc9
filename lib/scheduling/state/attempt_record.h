// AttemptRecord holds the data of a scheduling attempt until attemptEnded() reports it in metrics
// and traces. It is a plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/clock.h"
#include "scheduling/metrics/attempt_trace.h"
#include "scheduling/state/context.h"

namespace stowage::scheduling {

struct AttemptRecord {
  std::uint32_t profile = 0;  // This is an index into Context::profiles.
  std::uint32_t attempts = 0;
  base::SteadyTime started{};
  DecisionTimes times = {};
  Symbol node = {};  // This is the selected node, or empty if there is none.
  std::optional<base::SteadyTime> bind_started = std::nullopt;
};

void attemptEnded(Context& context, const PodRef& pod, const AttemptRecord& attempt,
                  AttemptResult result, std::string_view message);

}  // namespace stowage::scheduling
