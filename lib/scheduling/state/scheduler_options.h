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
  std::vector<ExtenderSpec> extenders;
  // Pods are decided as by the kube-scheduler that has these.
  kubeapi::SchedulerFeatures features;
  base::Duration pod_initial_backoff = std::chrono::seconds(1);
  base::Duration pod_max_backoff = std::chrono::seconds(10);
  base::Duration unschedulable_flush = std::chrono::minutes(5);  // longest stay without an event
  config::GangsConfig gangs;
  // The members of an incomplete gang get their condition when it has not changed for so long.
  // Most gangs are complete before, and cost no writes.
  base::Duration incomplete_gang_delay = std::chrono::seconds(2);
  // A pod waits so long for a missing ResourceClaim before its condition says so.
  base::Duration missing_claim_delay = std::chrono::seconds(30);
  // Recompute and compare at every decision (debug, tests); a difference ends the process.
  bool verify_caches = false;
  // Reject a pod without an attempt if one of the same signature has just failed. False: tests.
  bool reject_known_failures = true;
  // A simulation shares nothing: it logs no failed attempt, limits none by steps, and gives other
  // schedulers no time.
  bool simulated = false;
  std::size_t max_shapes = 4096;
  std::uint64_t seed = 1;  // where a search for victims begins among the nodes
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
