// SearchPace limits searches outside of scheduling attempts to about a tenth of the scheduling
// thread's time. Each step (a unit of search work) delays the next search. Single-threaded.
#pragma once

#include "base/clock.h"
#include "scheduling/step_budget.h"

namespace stowage::scheduling {

class SearchPace {
 public:
  // Returns when the next search may run. A burst of kStepsOfAttempt steps causes no wait.
  [[nodiscard]] base::SteadyTime next() const { return paid_at_ - kStepsOfAttempt * kWaitOfStep; }

  template <typename Search>
  auto run(StepBudget& steps, base::SteadyTime now, const Search& search) {
    const StepBudget::Attempt limit(steps, true);
    auto result = search();
    paid_at_ = std::max(paid_at_, now) + steps.spent() * kWaitOfStep;
    return result;
  }

 private:
  static constexpr base::Duration kWaitOfStep = std::chrono::nanoseconds(500);
  base::SteadyTime paid_at_{};
};

}  // namespace stowage::scheduling
