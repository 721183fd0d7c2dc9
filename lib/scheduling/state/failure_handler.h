// FailureHandler handles a failed attempt of the scheduling cycle or the binding cycle. It returns
// the pod to the queue, updates the metrics, and writes the event and the condition.
// state/requeue.h says when the pod is retried. It is single-threaded, and follows kube-scheduler's
// schedule_one.go (handleSchedulingFailure), v1.36.3.
#pragma once

#include <cstdint>
#include <string>

#include "scheduling/state/attempt_record.h"
#include "scheduling/state/context.h"
#include "scheduling/state/status_reporter.h"

namespace stowage::scheduling {

struct Failure {
  AttemptResult result = AttemptResult::kError;
  std::string message = {};
  // The pod waits for an event that matters to one of these plugins. If the set is empty, the pod
  // is retried after its backoff.
  PluginSet unschedulable_plugins = 0;
  enum class Nomination : std::uint8_t {
    kKeep,
    kEnd,      // the pod's nominated node is of no use to it any more
    kRetract,  // Clears the nominated node written in PreBind, even if the watch has not shown it.
  } nomination = Nomination::kEnd;
  bool silent = false;  // If true, no event or condition is written.
};

class FailureHandler {
 public:
  FailureHandler(Context& context, StatusReporter& reporter)
      : context_(context), reporter_(reporter) {}

  void handle(QueuedPod& entry, const AttemptRecord& attempt, const Failure& failure);

 private:
  void report(const kubeapi::Pod& pod, const std::string& scheduler, const Failure& failure);

  Context& context_;
  StatusReporter& reporter_;
};

}  // namespace stowage::scheduling
