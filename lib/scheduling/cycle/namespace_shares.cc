#include "scheduling/cycle/namespace_shares.h"

#include <algorithm>

#include "scheduling/step_budget.h"

namespace stowage::scheduling {
namespace {

constexpr base::Duration kTimeOfStep = std::chrono::nanoseconds(50);
constexpr base::Duration kBurst = kStepsOfAttempt / 2 * kTimeOfStep;
// Attempts of up to this many steps are not charged, since they cost no more than an ordinary pod.
constexpr std::int64_t kFreeSteps = 5'000;
constexpr std::size_t kMaxLabels = 256;

}  // namespace

NamespaceShares::NamespaceShares(base::MetricSink& metrics) : metrics_(metrics) { counterOf({}); }

base::Counter& NamespaceShares::counterOf(const base::Symbol& ns) {
  const base::Symbol label =
      counters_.size() <= kMaxLabels || counters_.contains(ns) ? ns : base::Symbol();
  base::Counter*& counter = counters_[label];
  if (counter == nullptr)
    counter = &metrics_.counter(
        "stowage_scheduler_namespace_throttled_seconds_total",
        "Time for which a namespace's pods with devices and its gangs had to wait, because they "
        "had used up its share of the scheduling thread. Empty namespace: those after the first "
        "256.",
        {{"pod_namespace", label.str()}});
  return *counter;
}

std::optional<base::SteadyTime> NamespaceShares::waitsUntil(const base::Symbol& ns,
                                                            base::SteadyTime now) const {
  const auto found = buckets_.find(ns);
  if (found == buckets_.end() || found->second.waits_until <= now) return std::nullopt;
  return found->second.waits_until;
}

void NamespaceShares::charge(const base::Symbol& ns, std::int64_t steps, base::SteadyTime began,
                             base::SteadyTime now) {
  if (steps <= kFreeSteps) return;
  in_attempts_ += now - began;
  const base::SteadyTime idle_now = now - in_attempts_;
  std::erase_if(buckets_, [&](const auto& each) {
    return each.second.full_at <= idle_now && each.second.waits_until <= now;
  });
  Bucket& bucket = buckets_[ns];
  bucket.full_at = std::max(bucket.full_at, idle_now) + steps * kTimeOfStep;
  const base::Duration debt = bucket.full_at - idle_now;
  if (debt < kBurst) return;
  // The wait grows with the number of throttled namespaces. Otherwise they would run during each
  // other's waits, and leave no time for other pods.
  const auto others = std::ranges::count_if(
      buckets_, [&](const auto& each) { return each.second.waits_until > began; });
  const base::Duration wait = debt + others * (debt + (now - began));
  bucket = {idle_now, now + wait};
  counterOf(ns).add(base::inSeconds(wait));
}

}  // namespace stowage::scheduling
