// SearchPace: keeps searches that no popped pod pays for to about a tenth of the scheduling
// thread's time. Single-threaded value.
#pragma once

#include "base/clock.h"
#include "scheduling/step_budget.h"

namespace stowage::scheduling {

class SearchPace {
 public:
  // When the next search may run. Until the burst of one attempt is spent, that time has passed.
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
