// NamespaceShares keeps one namespace from monopolizing the scheduling thread with expensive
// attempts, which are those for gangs and for pods with devices. Each namespace has a token bucket
// of steps (units of search work). Buckets refill only while no expensive attempt runs, so other
// pods get about half of the thread's time. Single-threaded.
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

  // Returns until when the namespace is throttled, or nullopt if it is not.
  [[nodiscard]] std::optional<base::SteadyTime> waitsUntil(const base::Symbol& ns,
                                                           base::SteadyTime now) const;
  void charge(const base::Symbol& ns, std::int64_t steps, base::SteadyTime began,
              base::SteadyTime now);

 private:
  struct Bucket {
    base::SteadyTime full_at{};  // This is measured on a clock that excludes in_attempts_.
    base::SteadyTime waits_until{};
  };
  base::Counter& counterOf(const base::Symbol& ns);

  base::MetricSink& metrics_;
  std::unordered_map<base::Symbol, Bucket> buckets_;
  std::unordered_map<base::Symbol, base::Counter*> counters_;
  base::Duration in_attempts_{};
};

}  // namespace stowage::scheduling
