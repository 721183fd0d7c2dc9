// StepBudget: the work of one attempt, in steps of about 50 ns. Selectors, searches for devices and
// the trials of a gang spend them, stop when none are left, and go on in the next attempt. Steps,
// unlike a timeout, give the same decisions on every machine. Single-threaded.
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
  // Outside of one there is no limit.
  class Attempt {
   public:
    Attempt(StepBudget& budget, bool limited)
        : budget_(budget), outer_(std::exchange(budget.now_, {limited})) {
      ++budget_.period_;
    }
    ~Attempt() {
      budget_.now_ = outer_;
      budget_.repeats_ = false;  // after an exception
      ++budget_.period_;
    }
    Attempt(const Attempt&) = delete;
    Attempt& operator=(const Attempt&) = delete;

   private:
    StepBudget& budget_;
    const Account outer_;
  };

  void spend(std::int64_t steps) { now_.spent += steps; }
  // For work that repeats what earlier attempts have found: it is counted, but takes nothing from
  // the steps that are left.
  template <typename Work>
  void repeat(const Work& work) {
    const Account before = now_;
    const bool repeated = std::exchange(repeats_, true);
    work();
    repeats_ = repeated;
    now_.limit = before.limit + now_.spent - before.spent;
  }
  // Something was left undone for lack of steps.
  void postpone() { ++postponed_; }

  [[nodiscard]] bool limited() const { return now_.limited; }
  [[nodiscard]] bool repeats() const { return repeats_ && now_.limited; }
  [[nodiscard]] std::int64_t spent() const { return now_.spent; }
  [[nodiscard]] std::int64_t left() const {
    return now_.limited && !repeats_ ? now_.limit - now_.spent : kStepsOfAttempt;
  }
  // What comes before the filters may take a quarter. Scores come last, and may overdraw by half.
  [[nodiscard]] bool allowsPreparation() const { return left() > kStepsOfAttempt / 4 * 3; }
  [[nodiscard]] bool allowsScores() const { return left() > -kStepsOfAttempt / 2; }
  // Both only rise: when an attempt begins or ends, and with postpone().
  [[nodiscard]] std::uint64_t period() const { return period_; }
  [[nodiscard]] std::uint64_t postponed() const { return postponed_; }

 private:
  Account now_;
  bool repeats_ = false;
  std::uint64_t period_ = 1;
  std::uint64_t postponed_ = 0;
};

}  // namespace stowage::scheduling
