// Scheduler: cache, queue and scheduling cycle behind one single-threaded interface. Input comes in
// through handle(); decisions go out through ports. It has no thread, no I/O and no clock of its
// own: the loop (loop.h) drives it with real time, simulation and tests with virtual time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "kubeapi/pod.h"
#include "kubeapi/scheduler_features.h"
#include "scheduling/framework/binding_plugin.h"
#include "scheduling/framework/inspection.h"
#include "scheduling/framework/registry.h"
#include "scheduling/report/scheduler_state.h"
#include "scheduling/report/state_dump.h"
#include "scheduling/scheduler_input.h"
#include "scheduling/state/scheduler_options.h"

namespace stowage::scheduling {

struct ClusterView;
class MoveReservations;
class ProfileRunner;

class Scheduler {
 public:
  // `plugins` take part in the binding cycle; by default all that are registered.
  Scheduler(SchedulerOptions options, SchedulerPorts ports, base::Clock& clock,
            base::MetricSink& metrics,
            const std::vector<BindingPluginFactory>& plugins = bindingPlugins());
  ~Scheduler();
  Scheduler(const Scheduler&) = delete;
  Scheduler& operator=(const Scheduler&) = delete;

  // Applies an added, updated or deleted object. The changes of each object must be in watch order.
  void handle(const ResourceChange& change);
  // The API server lets the scheduler read a resource, or refuses it. Pods may be preempted once
  // PodDisruptionBudgets can be read.
  void handle(const AccessChange& change);
  void handle(const GangInput& input);
  // Applies the result of a request to one of the ports.
  void handle(const Answer& answer);

  // From the next decision on, `options` apply, except for seed and verify_caches. Waiting pods
  // keep their place and history and are tried again. Pods of a removed profile leave the queue,
  // pods of a new one enter it. Binds, writes of plugins and evictions under way go on.
  void reconfigure(SchedulerOptions options);
  // Works like reconfigure(), but changes only the features.
  void setFeatures(const kubeapi::SchedulerFeatures& features);
  [[nodiscard]] const kubeapi::SchedulerFeatures& features() const;

  // Tries to schedule the next pod that is due. Returns false if there was nothing to do.
  bool scheduleOne();
  // Handles expired backoffs, waits and reservations. It is cheap; call it once nextTimer() has
  // passed.
  void runTimers();
  // Updates the gauges of packing, reservations and gangs, which are zero unless `leading`. The
  // cost is linear in the number of nodes.
  void reportPacking(bool leading);
  // Reports nodes on which pods fail although their workloads run on other nodes. It sets a gauge,
  // and records events if `leading`.
  void reportBadNodes(bool leading);
  // Checks that the cached totals of a few nodes match their pods. Successive calls cover all
  // nodes.
  void checkSome();
  [[nodiscard]] base::SteadyTime nextTimer()
      const;  // Returns SteadyTime::max() if no timer is set.

  // Reports how the pod would be scheduled now under its profile, without scheduling it.
  PodInspection inspect(const kubeapi::PodPtr& pod, const InspectOptions& options = {});
  // Describes the scheduler's current state, for debugging.
  [[nodiscard]] StateDump dump(const DumpRequest& request);
  // Returns what another Scheduler needs to make the same decisions (report/scheduler_state.h).
  [[nodiscard]] SchedulerState state();
  void restore(const SchedulerMemory& memory);
  // Recomputes the packing score's estimate of future pods from the recently arrived pods, as
  // restore() does in another Scheduler. Without this call, the estimate also depends on when it
  // was last renewed.
  void replayArrivals();

  // Exposes the cluster to a planner that moves pods directly in the cache. Do not call handle()
  // after such a move.
  const ClusterView& view();
  // Returns the profile with the pod's scheduler name, or the first profile if none matches.
  ProfileRunner& profileOf(const kubeapi::Pod& pod);

  // The rebalancer uses this to reserve capacity for the pods that it moves.
  MoveReservations& moves();
  // The part of state() that says which nodes pods avoid. Its cost does not grow with the pods.
  [[nodiscard]] SchedulerMemory avoidedNodes() const;
  void setHotNodes(std::vector<Symbol> nodes);

  [[nodiscard]] QueueCounts queueCounts() const;
  // Counts the pods that have a selected node, but that the watch does not yet show on it.
  [[nodiscard]] std::size_t assumedPods() const;
  // Counts the unanswered binds, which a graceful shutdown waits for.
  [[nodiscard]] std::size_t outstandingBinds() const;
  [[nodiscard]] std::size_t nodeCount() const;
  [[nodiscard]] std::size_t podCount() const;  // pods that occupy nodes, assumed ones included

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace stowage::scheduling
