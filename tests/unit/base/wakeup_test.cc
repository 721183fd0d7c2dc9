// Tests that a notification or a stop request ends Wakeup::sleepUntil(), and does not end later
// sleeps early.
#include "base/wakeup.h"

#include <gtest/gtest.h>

#include <functional>
#include <thread>
#include <utility>

namespace stowage::base {
namespace {

using std::chrono::hours;

// A clock that never blocks. It runs a callback during the next sleep, so that a single-threaded
// test can simulate what other threads do in the meantime.
class ScriptedClock final : public Clock {
 public:
  [[nodiscard]] SteadyTime now() const override { return {}; }
  [[nodiscard]] WallTime wallNow() const override { return {}; }
  bool sleepUntil(SteadyTime /*deadline*/, const std::stop_token& stop) override {
    if (const auto act = std::exchange(during_next_sleep, nullptr)) act();
    last_sleep_was_cut_short = stop.stop_requested();
    return !last_sleep_was_cut_short;
  }

  std::function<void()> during_next_sleep;
  bool last_sleep_was_cut_short = false;
};

TEST(Wakeup, OneNotificationWakesAllSleepers) {
  ManualClock clock;
  Wakeup wakeup(clock);
  const auto sleep = [&] { wakeup.sleepUntil(clock.now() + hours(1), 0, {}); };
  {
    const std::jthread first(sleep);
    const std::jthread second(sleep);
    EXPECT_TRUE(clock.waitForSleepers(2));
    wakeup.notify();
  }
  EXPECT_EQ(clock.sleepers(), 0);
}

TEST(Wakeup, ANotificationBeforeTheSleepIsNotLost) {
  ScriptedClock clock;
  Wakeup wakeup(clock);
  const std::uint64_t seen = wakeup.notifications();
  wakeup.notify();
  bool slept = false;
  clock.during_next_sleep = [&] { slept = true; };
  wakeup.sleepUntil(clock.now() + hours(1), seen, {});
  EXPECT_FALSE(slept);
}

TEST(Wakeup, AStopBeforeTheSleepEndsIt) {
  ScriptedClock clock;
  Wakeup wakeup(clock);
  std::stop_source stop;
  stop.request_stop();
  wakeup.sleepUntil(clock.now() + hours(1), wakeup.notifications(), stop.get_token());
  EXPECT_TRUE(clock.last_sleep_was_cut_short);
}

// If one thread's stop request also ended the sleeps of other threads, they would busy-loop until
// the stopped thread gets CPU time and returns.
TEST(Wakeup, OtherThreadsCanSleepBeforeAStoppedSleeperReturns) {
  ScriptedClock clock;
  Wakeup wakeup(clock);
  std::stop_source stop;
  bool other_slept = false;
  clock.during_next_sleep = [&] {
    stop.request_stop();
    wakeup.sleepUntil(clock.now() + hours(1), wakeup.notifications(), {});
    other_slept = !clock.last_sleep_was_cut_short;
  };
  wakeup.sleepUntil(clock.now() + hours(1), wakeup.notifications(), stop.get_token());
  EXPECT_TRUE(clock.last_sleep_was_cut_short);
  EXPECT_TRUE(other_slept);
}

}  // namespace
}  // namespace stowage::base
