#include "scheduling/state/failure_handler.h"

#include "scheduling/state/nominations.h"

namespace stowage::scheduling {

void FailureHandler::handle(QueuedPod& entry, const AttemptRecord& attempt,
                            const Failure& failure) {
  const kubeapi::PodPtr pod = entry.pod;
  if (failure.nomination == Failure::Nomination::kEnd) nominate(context_, pod, Symbol());
  if (failure.unschedulable_plugins == 0) {
    context_.queue.addAfterError(entry);
  } else {
    waitForEvent(context_, entry, failure.unschedulable_plugins);
  }
  attemptEnded(context_, refOf(*pod), attempt, failure.result, failure.message);
  Failure shown = failure;
  if (failure.result == AttemptResult::kUnschedulable)
    shown.message = withYieldNote(entry, failure.message);
  report(*pod, context_.profiles[attempt.profile]->schedulerName(), shown);
}

void FailureHandler::report(const kubeapi::Pod& pod, const std::string& scheduler,
                            const Failure& failure) {
  using Nomination = Failure::Nomination;
  if (failure.silent) {
    if (failure.nomination == Nomination::kRetract) reporter_.clearNomination(pod);
    return;
  }
  const std::string_view reason =
      failure.result == AttemptResult::kError ? "SchedulerError" : "Unschedulable";
  if (failure.nomination == Nomination::kRetract) {
    reporter_.failedExpected(pod, reason, failure.message, scheduler);
  } else {
    reporter_.failed(pod, reason, failure.message, scheduler,
                     failure.nomination == Nomination::kEnd);
  }
}

}  // namespace stowage::scheduling
