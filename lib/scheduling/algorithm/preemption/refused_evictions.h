// RefusedEvictions: pods that the API server repeatedly did not delete, for example because of an
// admission policy. They are no victims for a growing time: each try would evict the other victims
// on their node, and free too little. A single failure may be an accident and bars no pod.
// Single-threaded, pure: time comes in. Memory is bounded: the pod whose bar ends first is
// forgotten.
#pragma once

#include <cstddef>
#include <unordered_map>

#include "base/clock.h"
#include "base/symbols.h"

namespace stowage::scheduling {

class RefusedEvictions {
 public:
  static constexpr base::Duration kFirstPause = std::chrono::minutes(1);  // doubles every time
  static constexpr base::Duration kLongestPause = std::chrono::hours(1);
  static constexpr std::size_t kMaxEntries = 1024;

  void refused(const base::Symbol& victim, base::SteadyTime now);
  // Its deletion was accepted, or it has been deleted.
  void forget(const base::Symbol& victim) { refusals_.erase(victim); }

  // Whether the pod with this uid must not be chosen as a victim now.
  [[nodiscard]] bool barred(const base::Symbol& victim, base::SteadyTime now) const;
  [[nodiscard]] std::size_t size() const { return refusals_.size(); }

 private:
  struct Refusal {
    base::Duration pause{};  // the last one; 0: none yet
    base::SteadyTime until{};
  };
  std::unordered_map<base::Symbol, Refusal> refusals_;
};

}  // namespace stowage::scheduling
