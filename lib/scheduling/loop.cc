#include "scheduling/loop.h"

#include <algorithm>
#include <utility>

namespace stowage::scheduling {
namespace {

using base::SteadyTime;

// The loop checks its timers again after this many decisions.
constexpr int kDecisionsInARow = 64;
// The gauges are refreshed about as often as Prometheus scrapes them.
constexpr base::Duration kPackingPeriod = std::chrono::seconds(15);
// The next pod's decision must first apply the inputs that have not woken the loop, so few may
// wait.
constexpr std::size_t kMaxDelayedInputs = 16;

// Returns true for the updates by which kubelets report a pod's progress. They are most of the
// input, and lead to no action unless a pod is waiting.
bool isProgressOfPod(const SchedulerInput& input) {
  static const Symbol resize_pending("PodResizePending");
  const auto* change = std::get_if<PodChange>(std::get_if<ResourceChange>(&input));
  return change != nullptr && change->before != nullptr && change->after != nullptr &&
         !change->after->spec.node_name.empty() && !change->after->meta.deletion_time &&
         kubeapi::findCondition(change->after->status.conditions, resize_pending) == nullptr;
}

template <typename... Handlers>
struct Overloaded : Handlers... {
  using Handlers::operator()...;
};
template <typename... Handlers>
Overloaded(Handlers...) -> Overloaded<Handlers...>;

}  // namespace

SchedulingLoop::SchedulingLoop(Scheduler& scheduler, base::Clock& clock, base::MetricSink& metrics,
                               LoopOptions options)
    : scheduler_(scheduler),
      clock_(clock),
      options_(options),
      inbox_(options.inbox_capacity),
      inbox_size_(metrics.gauge("stowage_scheduler_inbox_size",
                                "Events taken from the inbox in the last round.", {})),
      times_(metrics, clock) {}

bool SchedulingLoop::push(SchedulerInput input, const std::stop_token& stop) {
  const bool is_progress = isProgressOfPod(input);
  return inbox_.push(std::move(input), stop, [&](std::size_t size) {
    return !is_progress || has_waiting_pods_ || size > kMaxDelayedInputs;
  });
}

bool SchedulingLoop::tryPush(SchedulerInput input) { return inbox_.tryPush(std::move(input)); }

void SchedulingLoop::setDeciding(bool deciding) {
  deciding_.store(deciding, std::memory_order_release);
  // Wakes the thread; a full inbox means that it is awake.
  (void)inbox_.tryPush(Inspection([](Scheduler&) {}));
}

void SchedulingLoop::beat() {
  last_beat_.store(clock_.now().time_since_epoch().count(), std::memory_order_release);
}

base::Duration SchedulingLoop::sinceBeat() const {
  const std::int64_t last = last_beat_.load(std::memory_order_acquire);
  if (last == 0) return base::Duration::zero();
  return clock_.now().time_since_epoch() - base::Duration(last);
}

void SchedulingLoop::apply(const SchedulerInput& input) {
  std::visit(Overloaded{
                 [&](const CachesSynced&) { synced_.store(true, std::memory_order_release); },
                 [&](const Inspection& inspect) { inspect(scheduler_); },
                 [&](const auto& other) { scheduler_.handle(other); },
             },
             input);
}

void SchedulingLoop::applyAll() {
  std::deque<SchedulerInput> all = inbox_.drain();
  inbox_size_.set(static_cast<double>(all.size()));
  for (const SchedulerInput& input : all) {
    times_.measure(input, [&] { apply(input); });
    beat();
  }
}

// Schedules pods until input arrives. Returns false if no pod is due or scheduling is off.
bool SchedulingLoop::decideUntilInput() {
  for (int i = 0; i < kDecisionsInARow; ++i) {
    if (!deciding_.load(std::memory_order_acquire) || !scheduler_.scheduleOne()) return false;
    beat();
    if (inbox_.size() > 0) return true;
  }
  return true;
}

SteadyTime SchedulingLoop::wakeAt() const {
  const SteadyTime beat = clock_.now() + options_.longest_sleep;
  // Some timers are cleared only by scheduling a pod, so a standby would spin if it woke for them.
  return synced() && deciding_.load(std::memory_order_acquire)
             ? std::min(beat, scheduler_.nextTimer())
             : beat;
}

std::size_t SchedulingLoop::run(const std::stop_token& stop) {
  running_.store(true, std::memory_order_release);
  while (!stop.stop_requested()) {
    beat();
    applyAll();
    const SteadyTime now = clock_.now();
    if (now >= scheduler_.nextTimer()) scheduler_.runTimers();
    const bool may_decide = synced() && deciding_.load(std::memory_order_acquire);
    if (now >= packing_due_ || may_decide != packing_shown_) {
      // Standby replicas report zeros, so that sums over all replicas are correct.
      scheduler_.reportPacking(may_decide);
      scheduler_.reportBadNodes(may_decide);
      scheduler_.checkSome();
      packing_shown_ = may_decide;
      packing_due_ = now + kPackingPeriod;
    }
    if (may_decide && !stop.stop_requested() && decideUntilInput()) continue;
    const QueueCounts queued = scheduler_.queueCounts();
    has_waiting_pods_ =
        scheduler_.assumedPods() + queued.active + queued.backoff + queued.unschedulable > 0;
    if (const auto input = inbox_.pop(stop, wakeAt())) {
      times_.measure(*input, [&] { apply(*input); });
    }
  }
  setDeciding(false);
  const SteadyTime deadline = clock_.now() + options_.stop_grace;
  while (scheduler_.outstandingBinds() > 0 && clock_.now() < deadline) {
    beat();
    if (const auto input = inbox_.pop(std::stop_token(), deadline)) apply(*input);
  }
  const std::size_t unanswered = scheduler_.outstandingBinds();
  inbox_.close();
  running_.store(false, std::memory_order_release);
  return unanswered;
}

}  // namespace stowage::scheduling
