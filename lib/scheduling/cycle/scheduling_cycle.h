// SchedulingCycle: takes pods from the queue, one at a time, and acts on what the algorithm decides
// about them. Single-threaded. An exception while handling a pod is that pod's failure alone.
// Source of the semantics: kube-scheduler schedule_one.go, v1.36.3.
//
//   next pod ─► skip? ─► decide ─┬─ SelectedNode ───────────► binding cycle (binding_cycle.h)
//                                ├─ Preempt ────────────────► preemption (evictions.h)
//                                ├─ AskExtenders ───────────► parked until extenders answer
//                                ├─ WaitForEvictions ───────► nominated (move_reservations.h)
//                                ├─ OutOfSteps ─────────────► due again (namespace_shares.h)
//                                └─ Unschedulable, Failed ──► failure handler: back to the queue
//
// scheduleOnePod() has the phases in this order. decide() runs PreFilter, Filter and Score, and
// PostFilter if no node fits (algorithm/decide.h). The binding cycle runs Reserve, PreBind, Bind
// and PostBind. The members of a gang take another way: gang_cycle.h.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/log_throttle.h"
#include "scheduling/algorithm/decide.h"
#include "scheduling/binding/binding_cycle.h"
#include "scheduling/cycle/evictions.h"
#include "scheduling/cycle/extender_queue.h"
#include "scheduling/cycle/gang_cycle.h"
#include "scheduling/cycle/known_failures.h"
#include "scheduling/cycle/move_reservations.h"
#include "scheduling/cycle/namespace_shares.h"
#include "scheduling/state/context.h"
#include "scheduling/state/failure_handler.h"
#include "scheduling/state/status_reporter.h"

namespace stowage::scheduling {

class SchedulingCycle {
 public:
  SchedulingCycle(Context& context, ClusterView& cluster, StatusReporter& reporter,
                  FailureHandler& failures, BindingCycle& binding, Evictions& evictions,
                  ExtenderQueue& extender_queue, MoveReservations& moves, GangCycle& gangs,
                  base::MetricSink& metrics)
      : context_(context),
        cluster_(cluster),
        reporter_(reporter),
        failures_(failures),
        binding_(binding),
        evictions_(evictions),
        extender_queue_(extender_queue),
        moves_(moves),
        gangs_(gangs),
        known_failures_(context, cluster, reporter),
        shares_(metrics) {}

  // Tries the next pod. Returns false if no work is due, or if too many binds wait to be sent.
  bool scheduleOne();
  // When scheduleOne() has something to do although no pod is due.
  [[nodiscard]] base::SteadyTime nextTimer() const {
    // While the binder is full, no timer is needed, because the next bind response wakes the loop.
    return binding_.binderFull() ? base::SteadyTime::max()
                                 : std::min(known_failures_.nextTimer(), gangs_.nextTimer());
  }

 private:
  // The attempt that is being made.
  struct CurrentAttempt {
    QueuedPod& entry;
    AttemptRecord record;
    bool is_charged = false;  // The attempt's work counts against its namespace in NamespaceShares.
  };

  QueuedPod* nextPod();
  void scheduleOnePod(CurrentAttempt& attempt);
  bool skipPod(QueuedPod& entry);
  bool waitsForShare(QueuedPod& entry);
  void countArrival(const QueuedPod& entry);
  Decision decidePod(const CurrentAttempt& attempt);
  void measure(CurrentAttempt& attempt, const DecisionStats& stats);
  void startPreemption(const CurrentAttempt& attempt, const Preempt& decision);
  void waitForEvictions(QueuedPod& entry, const Symbol& node);

  void handleFailure(const CurrentAttempt& attempt, const Failure& failure);
  void logError(const kubeapi::Pod& pod, const std::string& message);
  void isolate(const kubeapi::Pod& pod, std::string_view what,
               const CurrentAttempt& attempt) noexcept;
  void handleException(const CurrentAttempt& attempt, std::string_view what);

  [[nodiscard]] ProfileRunner& profileOf(const QueuedPod& entry) const {
    return *context_.profiles[entry.profile];
  }

  Context& context_;
  ClusterView& cluster_;
  StatusReporter& reporter_;
  FailureHandler& failures_;
  BindingCycle& binding_;
  Evictions& evictions_;
  ExtenderQueue& extender_queue_;
  MoveReservations& moves_;
  GangCycle& gangs_;
  KnownFailures known_failures_;
  NamespaceShares shares_;
  int work_since_report_ = 0;
  base::LogThrottle logged_{std::chrono::minutes(1)};
};

}  // namespace stowage::scheduling
