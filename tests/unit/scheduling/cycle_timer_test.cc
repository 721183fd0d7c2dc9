#include "scheduling/framework/cycle_timer.h"

#include <gtest/gtest.h>

namespace stowage::scheduling {
namespace {

using namespace std::chrono_literals;
using Phase = CycleTimer::Phase;
using placement::FilterResult;
using placement::Fit;

TEST(CycleTimer, DividesADecisionIntoItsPhases) {
  base::ManualClock clock;
  CycleTimer timer(&clock, 1, 1);
  timer.begin(Phase::kPreFilter);
  clock.advance(1ms);
  timer.enter(Phase::kFilter);
  clock.advance(2ms);
  timer.enter(Phase::kScore);
  clock.advance(3ms);
  timer.enter(Phase::kFilter);
  clock.advance(4ms);
  timer.end();
  clock.advance(5ms);
  EXPECT_EQ(timer.time(Phase::kPreFilter), 1ms);
  EXPECT_EQ(timer.time(Phase::kFilter), 6ms);
  EXPECT_EQ(timer.time(Phase::kScore), 3ms);
}

TEST(CycleTimer, TimeBetweenDecisionsIsNotMeasured) {
  base::ManualClock clock;
  CycleTimer timer(&clock, 1, 1);
  timer.enter(Phase::kScore);
  clock.advance(1s);
  EXPECT_FALSE(timer.running());
  timer.begin(Phase::kFilter);
  clock.advance(2ms);
  timer.end();
  EXPECT_EQ(timer.time(Phase::kFilter), 2ms);
  EXPECT_EQ(timer.time(Phase::kScore), 0ms);
}

TEST(CycleTimer, AnUnfinishedDecisionIsDiscarded) {
  base::ManualClock clock;
  CycleTimer timer(&clock, 1, 1);
  timer.begin(Phase::kFilter);
  clock.advance(1s);
  timer.begin(Phase::kFilter);
  clock.advance(2ms);
  timer.end();
  EXPECT_EQ(timer.time(Phase::kFilter), 2ms);
}

TEST(CycleTimer, SampledDecisionsRecordEachPluginsTimeAndWorstResult) {
  base::ManualClock clock;
  CycleTimer timer(&clock, 2, 1);
  int sampled = 0;
  for (int i = 0; i < 1000; ++i) {
    timer.begin(Phase::kFilter);
    for (const Fit fit : {Fit::kUnschedulable, Fit::kFits}) {
      timer.filter(1, [&] {
        clock.advance(1us);
        return FilterResult{.reasons = 0, .rule = 1, .fit = fit};
      });
    }
    timer.score(0, [&] { clock.advance(5us); });
    timer.end();
    if (!timer.sampled()) continue;
    ++sampled;
    EXPECT_FALSE(timer.filters()[0].asked);
    EXPECT_EQ(timer.filters()[1].time, 2us);
    EXPECT_EQ(timer.filters()[1].worst, Fit::kUnschedulable);
    EXPECT_EQ(timer.scores()[0].time, 5us);
  }
  EXPECT_GT(sampled, 50);
  EXPECT_LT(sampled, 200);
}

TEST(CycleTimer, WithoutAClockNothingIsMeasured) {
  CycleTimer timer(nullptr, 1, 1);
  timer.begin(Phase::kFilter);
  timer.end();
  EXPECT_FALSE(timer.running());
  EXPECT_FALSE(timer.sampled());
  EXPECT_EQ(timer.time(Phase::kFilter), 0ms);
}

}  // namespace
}  // namespace stowage::scheduling
