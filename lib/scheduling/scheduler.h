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

  // A watched object was added, updated or deleted. In watch order per object.
  void handle(const ResourceChange& change);
  // The API server lets the scheduler read a resource, or refuses it. Pods may be preempted once
  // PodDisruptionBudgets can be read.
  void handle(const AccessChange& change);
  void handle(const GangInput& input);
  // What became of a request to one of the ports.
  void handle(const Answer& answer);

  // From the next decision on, `options` apply, except for seed and verify_caches. Waiting pods
  // keep their place and history and are tried again. Pods of a removed profile leave the queue,
  // pods of a new one enter it. Binds, writes of plugins and evictions under way go on.
  void reconfigure(SchedulerOptions options);
  // The same with other features alone.
  void setFeatures(const kubeapi::SchedulerFeatures& features);
  [[nodiscard]] const kubeapi::SchedulerFeatures& features() const;

  // Tries the next pod that is due. False when none is.
  bool scheduleOne();
  // Moves pods whose time has come. Cheap; call when nextTimer() has passed.
  void runTimers();
  // Shows how well the cluster is filled, and its gangs; zeros while another instance leads.
  // Linear in the nodes.
  void reportPacking(bool leading);
  // Reports nodes on which pods fail that run elsewhere, by a gauge and, when this instance leads,
  // by events.
  void reportBadNodes(bool leading);
  // Compares the sums of some nodes with their pods; all of them in turn.
  void checkSome();
  [[nodiscard]] base::SteadyTime nextTimer()
      const;  // SteadyTime::max() when nothing waits for time

  // What would become of the pod now, in profileOf() it. Decides nothing.
  PodInspection inspect(const kubeapi::PodPtr& pod, const InspectOptions& options = {});
  // What is held now.
  [[nodiscard]] StateDump dump(const DumpRequest& request);
  // What another Scheduler needs to decide alike; see report/scheduler_state.h.
  [[nodiscard]] SchedulerState state();
  void restore(const SchedulerMemory& memory);
  // Packing takes a new estimate from the last arrivals: the one that restore() gives another
  // Scheduler. Without this call, the estimate also depends on when it was last renewed.
  void replayArrivals();

  // For a plan, which moves pods in the cache itself. No input may follow such a move.
  const ClusterView& view();
  // The profile that the pod's scheduler name picks, else the first.
  ProfileRunner& profileOf(const kubeapi::Pod& pod);

  // For the rebalancer.
  MoveReservations& moves();
  // The part of state() that says which nodes pods avoid. Its cost does not grow with the pods.
  [[nodiscard]] SchedulerMemory avoidedNodes() const;
  void setHotNodes(std::vector<Symbol> nodes);

  [[nodiscard]] QueueCounts queueCounts() const;
  [[nodiscard]] std::size_t assumedPods() const;  // decided, not yet confirmed by the watch
  // Binds without an answer: an orderly stop waits for these.
  [[nodiscard]] std::size_t outstandingBinds() const;
  [[nodiscard]] std::size_t nodeCount() const;
  [[nodiscard]] std::size_t podCount() const;  // pods that occupy nodes, assumed ones included

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace stowage::scheduling
