// FailureHandler: what happens to a pod whose attempt failed, in the scheduling cycle or in the
// binding cycle: metrics, its place in the queue, event and condition. Single-threaded.
// state/requeue.h says when the pod is tried again.
// Source of the semantics: kube-scheduler schedule_one.go (handleSchedulingFailure), v1.36.3.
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
  // The pod waits for an event that one of these asks for. None: it is tried again after its
  // backoff.
  PluginSet unschedulable_plugins = 0;
  enum class Nomination : std::uint8_t {
    kKeep,
    kEnd,      // the pod's nominated node is of no use to it any more
    kRetract,  // takes back StatusReporter::expects(), which the watch may not show yet
  } nomination = Nomination::kEnd;
  bool silent = false;  // no event and no condition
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
