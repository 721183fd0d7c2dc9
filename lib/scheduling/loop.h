// SchedulingLoop: the one thread that drives a Scheduler with real time. Watch threads, sender
// threads and HTTP handlers hand their input over through a bounded inbox. Everything that has
// arrived is applied between two decisions, so that a decision sees the newest state there is.
// Thread safety: push(), tryPush(), setDeciding(), sinceBeat() and running() from any thread; run()
// from one. Ownership: refers to the Scheduler, which nothing else may touch while run() is on.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <stop_token>

#include "base/bounded_queue.h"
#include "base/clock.h"
#include "base/metric_sink.h"
#include "scheduling/event_times.h"
#include "scheduling/scheduler.h"
#include "scheduling/scheduler_input.h"

namespace stowage::scheduling {

struct LoopOptions {
  std::size_t inbox_capacity = 8192;
  // An idle loop still records a heartbeat at this interval.
  base::Duration longest_sleep = std::chrono::seconds(1);
  // A shutdown waits this long for unanswered binds.
  base::Duration stop_grace = std::chrono::seconds(2);
};

class SchedulingLoop {
 public:
  SchedulingLoop(Scheduler& scheduler, base::Clock& clock, base::MetricSink& metrics,
                 LoopOptions options = {});
  SchedulingLoop(const SchedulingLoop&) = delete;
  SchedulingLoop& operator=(const SchedulingLoop&) = delete;

  // Queues the input, and waits while the inbox is full. Returns false and drops the input if
  // `stop` is requested or the loop has ended. While no pod is waiting, the update of a bound pod
  // does not wake the loop. It is applied before the next input, or within longest_sleep.
  bool push(SchedulerInput input, const std::stop_token& stop);

  // Works like push(), but returns false instead of waiting if the inbox is full.
  bool tryPush(SchedulerInput input);

  // Turns scheduling on while this replica is the leader; it is off at first. Input is applied
  // either way, so that the caches of a standby stay current.
  void setDeciding(bool deciding);

  // Runs the loop. After `stop`, it schedules no more pods, and waits up to stop_grace for the
  // answers to binds. Returns the number of binds that are still unanswered.
  std::size_t run(const std::stop_token& stop);

  // Returns the time since the loop's last heartbeat, for liveness checks. It is zero before run().
  [[nodiscard]] base::Duration sinceBeat() const;
  [[nodiscard]] bool running() const { return running_.load(std::memory_order_acquire); }
  // Returns true once the initial lists of the watched objects have been applied.
  [[nodiscard]] bool synced() const { return synced_.load(std::memory_order_acquire); }

 private:
  void applyAll();
  void apply(const SchedulerInput& input);
  bool decideUntilInput();
  [[nodiscard]] base::SteadyTime wakeAt() const;
  void beat();

  Scheduler& scheduler_;
  base::Clock& clock_;
  const LoopOptions options_;
  base::BoundedQueue<SchedulerInput> inbox_;
  base::Gauge& inbox_size_;
  EventTimes times_;
  base::SteadyTime packing_due_{};
  bool packing_shown_ = false;
  std::atomic<bool> deciding_{false};
  std::atomic<bool> synced_{false};
  std::atomic<bool> running_{false};
  std::atomic<bool> has_waiting_pods_{true};  // As of the last time that the loop went to sleep.
  // This is in steady-clock nanoseconds, or 0 before run().
  std::atomic<std::int64_t> last_beat_{0};
};

}  // namespace stowage::scheduling
