#include "scheduling/state/attempt_record.h"

namespace stowage::scheduling {

void attemptEnded(Context& context, const PodRef& pod, const AttemptRecord& attempt,
                  AttemptResult result, std::string_view message) {
  const base::SteadyTime now = context.clock.now();
  context.metrics.attemptEnded(attempt.profile, result, base::inSeconds(now - attempt.started));
  if (context.ports.traces == nullptr) return;
  const AttemptFacts facts{.pod = pod,
                           .profile = context.profiles[attempt.profile]->schedulerName(),
                           .attempts = attempt.attempts,
                           .result = result,
                           .node = attempt.node.view(),
                           .message = message,
                           .started = attempt.started,
                           .bind_started = attempt.bind_started};
  traceAttempt(context.ports.traces, facts, attempt.times, now);
}

}  // namespace stowage::scheduling
