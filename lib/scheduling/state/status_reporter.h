// StatusReporter shows decisions to users, as events and as the PodScheduled condition. It is
// single-threaded and writes through the ports. The texts are from kube-scheduler's schedule_one.go
// (handleSchedulingFailure, bind), v1.36.3.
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

// If another scheduler took the pod's capacity, appends that scheduler's name to the message.
std::string withYieldNote(const QueuedPod& entry, std::string message);

class StatusReporter {
 public:
  StatusReporter(const SchedulerPorts& ports, base::Clock& clock) : ports_(ports), clock_(clock) {}

  // Records the event Scheduled.
  void scheduled(const BindRequest& request, std::string_view resource_version,
                 const std::string& scheduler_name);
  // Sets status.nominatedNodeName to the node for which the pod waits in PreBind.
  void expects(const BindRequest& request);
  // Records the event FailedScheduling, and writes the condition if it has changed. `reason` is
  // "Unschedulable" or "SchedulerError". `clear_nomination` also clears status.nominatedNodeName.
  void failed(const kubeapi::Pod& pod, std::string_view reason, const std::string& message,
              const std::string& scheduler_name, bool clear_nomination = false);
  // Works like failed(), for a pod that was skipped because it would fail with this message. If the
  // condition is unchanged, it records an event only if `remind` is set. Returns true if it
  // recorded an event.
  bool stillUnschedulable(const kubeapi::Pod& pod, const std::string& message,
                          const std::string& scheduler_name, bool remind);
  // Returns false if many status patches are waiting to be sent.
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

  // Returns the DisruptionTarget condition for a victim, or nullopt if the victim already has it.
  std::optional<PodStatusPatch> disruptionMark(const kubeapi::Pod& victim,
                                               const std::string& scheduler_name) const;
  // Records the event Preempted on the victim. `in_memory` means that the victim was not bound yet
  // and returns to the queue.
  void preempted(const PodRef& victim, std::string_view resource_version, const PodRef& preemptor,
                 const Symbol& node, const std::string& scheduler_name, bool in_memory);
  // Records the event PreemptionLoop on the preemptor.
  void preemptionLoop(const kubeapi::Pod& preemptor, const kubeapi::Pod& victim, const Symbol& node,
                      std::uint32_t rounds, base::Duration pause,
                      const std::string& scheduler_name);
  // Records the event CapacityYielded.
  void yielded(const kubeapi::Pod& pod, const Symbol& node, const Symbol& other_scheduler);
  // Records a warning event about a gang on one of its members.
  void gangWarning(const kubeapi::Pod& member, const char* reason, const std::string& note);
  // Records an event that the pod is skipped because it is being deleted.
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
