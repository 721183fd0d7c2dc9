// NamespaceShares: keeps the devices and gangs of one namespace from holding the scheduling thread.
// A token bucket of steps for each namespace, which fills only while no such attempt runs. So they
// all together leave the thread to other pods for about half of the time. Single-threaded.
#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/symbols.h"

namespace stowage::scheduling {

class NamespaceShares {
 public:
  explicit NamespaceShares(base::MetricSink& metrics);

  // Nullopt: the namespace need not wait.
  [[nodiscard]] std::optional<base::SteadyTime> waitsUntil(const base::Symbol& ns,
                                                           base::SteadyTime now) const;
  void charge(const base::Symbol& ns, std::int64_t steps, base::SteadyTime began,
              base::SteadyTime now);

 private:
  struct Bucket {
    base::SteadyTime full_at{};  // on the clock that stands still during attempts
    base::SteadyTime waits_until{};
  };
  base::Counter& counterOf(const base::Symbol& ns);

  base::MetricSink& metrics_;
  std::unordered_map<base::Symbol, Bucket> buckets_;
  std::unordered_map<base::Symbol, base::Counter*> counters_;
  base::Duration in_attempts_{};
};

}  // namespace stowage::scheduling
