// What a program gives to the Scheduler: its settings, and the ports through which it acts. Plain
// values; the ports outlive the Scheduler.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/clock.h"
#include "base/trace_sink.h"
#include "config/gangs_config.h"
#include "kubeapi/scheduler_features.h"
#include "scheduling/extenders/extender_port.h"
#include "scheduling/framework/profile.h"
#include "scheduling/ports.h"

namespace stowage::scheduling {

struct SchedulerOptions {
  std::vector<Profile> profiles;  // at least one, unique names
  // The NAMESPACE/NAME by which the chart's routing policy marks the pods that it sends here.
  std::string release;
  std::vector<ExtenderSpec> extenders;
  // The scheduler behaves like a kube-scheduler that has these features.
  kubeapi::SchedulerFeatures features;
  base::Duration pod_initial_backoff = std::chrono::seconds(1);
  base::Duration pod_max_backoff = std::chrono::seconds(10);
  // An unschedulable pod is retried after this time, even without an event.
  base::Duration unschedulable_flush = std::chrono::minutes(5);
  config::GangsConfig gangs;
  // The members of an incomplete gang get their PodScheduled condition once the gang has been
  // unchanged for this long. Most gangs are complete sooner, and so cause no writes.
  base::Duration incomplete_gang_delay = std::chrono::seconds(2);
  // A pod waits this long for a missing ResourceClaim before its condition reports the claim.
  base::Duration missing_claim_delay = std::chrono::seconds(30);
  // For tests and debugging, recomputes cached data at every decision and aborts if it differs.
  bool verify_caches = false;
  // Rejects a pod without an attempt if an equivalent pod has just failed. Only tests turn this
  // off.
  bool reject_known_failures = true;
  // A simulation does not log failed attempts, limit the work of an attempt, or wait for other
  // schedulers.
  bool simulated = false;
  // This is off where pods are removed to answer a question, and not because they have ended.
  bool learns_durations = true;
  std::size_t max_shapes = 4096;
  std::uint64_t seed = 1;  // Seeds the choice of the node where a search for victims begins.
};

struct SchedulerPorts {
  Binder* binder = nullptr;
  PodStatusWriter* status_writer = nullptr;
  EventSink* events = nullptr;
  // May be null: then a pod whose bind got no answer stays assumed until the watch shows it.
  PodReader* reader = nullptr;
  Evictor* evictor = nullptr;  // may be null: then no pod is preempted
  // May be null: then pods fail if PreBind has to write for them.
  ObjectWriter* writer = nullptr;
  ExtenderCaller* extenders = nullptr;  // may be null when there are no extenders
  base::TraceSink* traces = nullptr;    // may be null: then attempts are not traced
  GangGauges* gang_gauges = nullptr;    // may be null
};

}  // namespace stowage::scheduling
