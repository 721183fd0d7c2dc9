// StatusReporter: what users see of a decision: events and the PodScheduled condition, in
// kube-scheduler's words. Single-threaded; writes through the ports. Source: kube-scheduler
// schedule_one.go (handleSchedulingFailure, bind), v1.36.3.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "scheduling/ports.h"
#include "scheduling/queue/queued_pod.h"
#include "scheduling/state/scheduler_options.h"

namespace stowage::scheduling {

// The type and the reason of the condition that says that a deferred resize needs no more victims.
inline constexpr std::string_view kEvaluationCompleted = "SchedulerEvaluationCompleted";
inline constexpr std::string_view kDeferredPodResize = "DeferredPodResize";

// Adds the scheduler that took the pod's capacity, if one has, to the message of its condition.
std::string withYieldNote(const QueuedPod& entry, std::string message);

class StatusReporter {
 public:
  StatusReporter(const SchedulerPorts& ports, base::Clock& clock) : ports_(ports), clock_(clock) {}

  // Event Scheduled.
  void scheduled(const BindRequest& request, std::string_view resource_version,
                 const std::string& scheduler_name);
  // Sets status.nominatedNodeName to the node for which the pod waits in PreBind.
  void expects(const BindRequest& request);
  // Event FailedScheduling, and the condition when it would change something. `reason` is
  // "Unschedulable" or "SchedulerError". `clear_nomination`: clears status.nominatedNodeName.
  void failed(const kubeapi::Pod& pod, std::string_view reason, const std::string& message,
              const std::string& scheduler_name, bool clear_nomination = false);
  // The same for a pod that was not tried, because it would have failed with that message. Without
  // effect if the condition has that message already, except for another event when `remind`. True
  // when there was an event.
  bool stillUnschedulable(const kubeapi::Pod& pod, const std::string& message,
                          const std::string& scheduler_name, bool remind);
  // False: the API server has fallen behind.
  [[nodiscard]] bool keepsUp() const {
    return ports_.status_writer == nullptr || ports_.status_writer->keepsUp();
  }
  // Like failed(), for a pod after expects(): clears status.nominatedNodeName.
  void failedExpected(const kubeapi::Pod& pod, std::string_view reason, const std::string& message,
                      const std::string& scheduler_name);
  // Like failed(), but returns the condition, with the nomination, for the Evictor to write.
  PodStatusPatch failedWithNomination(const kubeapi::Pod& pod, const std::string& message,
                                      const std::string& scheduler_name, const Symbol& node);
  // Only clears status.nominatedNodeName.
  void clearNomination(const kubeapi::Pod& pod);

  // The condition that a victim gets before it is deleted; nullopt when it has it.
  std::optional<PodStatusPatch> disruptionMark(const kubeapi::Pod& victim,
                                               const std::string& scheduler_name) const;
  // Event Preempted on the victim. `in_memory`: says that it was not bound yet and waits again.
  void preempted(const PodRef& victim, std::string_view resource_version, const PodRef& preemptor,
                 const Symbol& node, const std::string& scheduler_name, bool in_memory);
  // Event PreemptionLoop on the preemptor.
  void preemptionLoop(const kubeapi::Pod& preemptor, const kubeapi::Pod& victim, const Symbol& node,
                      std::uint32_t rounds, base::Duration pause,
                      const std::string& scheduler_name);
  // Event CapacityYielded.
  void yielded(const kubeapi::Pod& pod, const Symbol& node, const Symbol& other_scheduler);
  // A warning about the gang of this member.
  void gangWarning(const kubeapi::Pod& member, const char* reason, const std::string& note);
  // Event only: the pod is being deleted and is not tried.
  void skippedDeleting(const kubeapi::Pod& pod, const std::string& scheduler_name);
  // Records the event FailedScheduling, and changes no condition.
  void warn(const kubeapi::Pod& pod, const std::string& note, const std::string& scheduler_name);
  // Sets the condition kEvaluationCompleted.
  void resizeFits(const kubeapi::Pod& pod);

 private:
  [[nodiscard]] PodStatusPatch conditionOf(const kubeapi::Pod& pod, std::string_view reason,
                                           const std::string& message, bool& changes) const;

  const SchedulerPorts& ports_;
  base::Clock& clock_;
};

}  // namespace stowage::scheduling
