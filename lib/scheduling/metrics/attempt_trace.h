// traceAttempt() records the trace of one scheduling attempt: the wait in the queue, the phases of
// the decision, and the bind. It runs when the attempt has ended. With tracing off, the only costs
// are a null check and filling in DecisionTimes. Used by the scheduling thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/trace_sink.h"
#include "scheduling/framework/profile_runner.h"
#include "scheduling/metrics/metrics.h"
#include "scheduling/ports.h"

namespace stowage::scheduling {

// The timings of a decision, kept until its bind ends. The phases are consecutive and end at
// `decided_at`.
struct DecisionTimes {
  base::SteadyTime queued_at{};
  base::SteadyTime decided_at{};  // zero: not decided
  base::Duration pre_filter{};
  base::Duration filter{};
  base::Duration score{};

  void take(const CycleTimer& timer, base::SteadyTime now);
};

struct AttemptFacts {
  PodRef pod;
  std::string_view profile;
  std::uint32_t attempts = 0;
  AttemptResult result = AttemptResult::kScheduled;
  std::string_view node;     // Empty if no node was chosen.
  std::string_view message;  // why it was not scheduled
  base::SteadyTime started{};
  std::optional<base::SteadyTime> bind_started;
};

// `traces` may be null.
void traceAttempt(base::TraceSink* traces, const AttemptFacts& facts, const DecisionTimes& times,
                  base::SteadyTime now);

}  // namespace stowage::scheduling
