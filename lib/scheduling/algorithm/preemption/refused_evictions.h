// RefusedEvictions tracks pods that the API server has repeatedly failed to delete, for example
// because of an admission policy. They are barred from being victims for a growing time, because
// each try would evict the other victims on their node and still free too little. A single failure
// may be transient and bars no pod. A full table drops the pod whose bar ends first.
// Single-threaded.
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
  // Call this when the pod's deletion was accepted, or the pod is gone.
  void forget(const base::Symbol& victim) { refusals_.erase(victim); }

  // Whether the pod with this uid must not be chosen as a victim now.
  [[nodiscard]] bool barred(const base::Symbol& victim, base::SteadyTime now) const;
  [[nodiscard]] std::size_t size() const { return refusals_.size(); }

 private:
  struct Refusal {
    base::Duration pause{};  // The length of the last pause, or 0 if there has been none.
    base::SteadyTime until{};
  };
  std::unordered_map<base::Symbol, Refusal> refusals_;
};

}  // namespace stowage::scheduling
