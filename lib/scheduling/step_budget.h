// StepBudget limits the work of one scheduling attempt, counted in steps of about 50 ns. Selectors,
// device searches and trial placements of gangs spend steps. When none are left, they stop and
// continue in the next attempt. Unlike a timeout, steps give the same decisions on every machine.
// The class is single-threaded.
#pragma once

#include <cstdint>
#include <utility>

namespace stowage::scheduling {

inline constexpr std::int64_t kStepsOfAttempt = 4'000'000;

class StepBudget {
  struct Account {
    bool limited = false;
    std::int64_t limit = kStepsOfAttempt;
    std::int64_t spent = 0;
  };

 public:
  // Provides a fresh budget for as long as it lives. Without an Attempt, work is not limited.
  class Attempt {
   public:
    Attempt(StepBudget& budget, bool limited)
        : budget_(budget), outer_(std::exchange(budget.now_, {limited})) {
      ++budget_.period_;
    }
    ~Attempt() {
      budget_.now_ = outer_;
      budget_.repeats_ = false;  // An exception in repeat() would have left this set.
      ++budget_.period_;
    }
    Attempt(const Attempt&) = delete;
    Attempt& operator=(const Attempt&) = delete;

   private:
    StepBudget& budget_;
    const Account outer_;
  };

  void spend(std::int64_t steps) { now_.spent += steps; }
  // Runs work that repeats what earlier attempts have found. Its steps count in spent(), but do not
  // reduce left().
  template <typename Work>
  void repeat(const Work& work) {
    const Account before = now_;
    const bool repeated = std::exchange(repeats_, true);
    work();
    repeats_ = repeated;
    now_.limit = before.limit + now_.spent - before.spent;
  }
  // Records that work was left undone because the steps ran out.
  void postpone() { ++postponed_; }

  [[nodiscard]] bool limited() const { return now_.limited; }
  [[nodiscard]] bool repeats() const { return repeats_ && now_.limited; }
  [[nodiscard]] std::int64_t spent() const { return now_.spent; }
  [[nodiscard]] std::int64_t left() const {
    return now_.limited && !repeats_ ? now_.limit - now_.spent : kStepsOfAttempt;
  }
  // Work before the filters may use a quarter of the budget. Scoring comes last, and may exceed the
  // budget by half.
  [[nodiscard]] bool allowsPreparation() const { return left() > kStepsOfAttempt / 4 * 3; }
  [[nodiscard]] bool allowsScores() const { return left() > -kStepsOfAttempt / 2; }
  // period() increases when an attempt begins or ends. postponed() counts the calls of postpone().
  [[nodiscard]] std::uint64_t period() const { return period_; }
  [[nodiscard]] std::uint64_t postponed() const { return postponed_; }

 private:
  Account now_;
  bool repeats_ = false;
  std::uint64_t period_ = 1;
  std::uint64_t postponed_ = 0;
};

}  // namespace stowage::scheduling
