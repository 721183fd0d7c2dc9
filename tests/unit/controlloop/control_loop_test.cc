#include "controlloop/control_loop.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <condition_variable>
#include <mutex>
#include <stdexcept>

namespace stowage::controlloop {
namespace {

using namespace std::chrono_literals;
using Kind = ReconcileResult::Kind;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::UnorderedElementsAre;

// Records the reconciled keys in order, and lets the test wait for them.
class Reconciled {
 public:
  void add(const std::string& key) {
    std::lock_guard lock(mutex_);
    keys_.push_back(key);
    changed_.notify_all();
  }
  std::vector<std::string> waitFor(std::size_t count) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, 10s, [&] { return keys_.size() >= count; });
    return keys_;
  }
  std::vector<std::string> all() {
    std::lock_guard lock(mutex_);
    return keys_;
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<std::string> keys_;
};

class ControlLoopTest : public ::testing::Test {
 protected:
  std::unique_ptr<ControlLoop> make(ControlLoop::Reconcile reconcile,
                                    ControlLoop::Requests requests = {}, int workers = 1) {
    ControlLoopOptions options{"c", workers, {.first = 50ms, .longest = 60s, .jitter = 0}, 10min};
    return std::make_unique<ControlLoop>(
        options,
        [this, reconcile = std::move(reconcile)](const std::string& key,
                                                 const std::stop_token& stop) {
          reconciled_.add(key);
          return reconcile(key, stop);
        },
        std::move(requests), clock_, 1, base::nullMetricSink());
  }
  // Waits until both threads of a loop with one worker are asleep.
  void allQuiet() { ASSERT_TRUE(clock_.waitForSleepers(2)); }

  base::ManualClock clock_;
  Reconciled reconciled_;
};

TEST_F(ControlLoopTest, ReconcilesKeysAddedBeforeAndAfterStart) {
  auto loop = make([](const auto&, const auto&) { return ReconcileResult{}; });
  loop->add("a");
  loop->start();
  loop->add("b");
  EXPECT_THAT(reconciled_.waitFor(2), ElementsAre("a", "b"));
}

TEST_F(ControlLoopTest, ErrorsAndExceptionsAreRetriedWithBackoff) {
  auto loop = make([n = 0](const auto&, const auto&) mutable -> ReconcileResult {
    if (++n == 1) throw std::runtime_error("broken");
    if (n == 2) return {Kind::kError, {}, "refused"};
    return {};
  });
  loop->start();
  loop->add("a");
  reconciled_.waitFor(1);
  allQuiet();
  clock_.advance(49ms);
  allQuiet();
  EXPECT_EQ(reconciled_.all().size(), 1U);
  clock_.advance(1ms);
  EXPECT_EQ(reconciled_.waitFor(2).size(), 2U);
  allQuiet();
  clock_.advance(100ms);
  EXPECT_EQ(reconciled_.waitFor(3).size(), 3U);
  allQuiet();
  EXPECT_EQ(loop->queue().failures("a"), 0U) << "it succeeded";
}

TEST_F(ControlLoopTest, ATerminalErrorIsNotRetriedBeforeTheNextEvent) {
  auto loop = make([](const auto&, const auto&) {
    return ReconcileResult{Kind::kTerminalError, {}, "bad spec"};
  });
  loop->start();
  loop->add("a");
  reconciled_.waitFor(1);
  allQuiet();
  clock_.advance(9min);
  allQuiet();
  EXPECT_EQ(reconciled_.all().size(), 1U);
  loop->add("a");
  EXPECT_EQ(reconciled_.waitFor(2).size(), 2U);
}

TEST_F(ControlLoopTest, RequeuesAfterTheRequestedTime) {
  auto loop =
      make([](const auto&, const auto&) { return ReconcileResult{Kind::kRequeueAfter, 3s, ""}; });
  loop->start();
  loop->add("a");
  reconciled_.waitFor(1);
  allQuiet();
  clock_.advance(3s);
  EXPECT_EQ(reconciled_.waitFor(2).size(), 2U);
}

TEST_F(ControlLoopTest, ResyncsEveryObject) {
  auto loop = make([](const auto&, const auto&) { return ReconcileResult{}; },
                   [] { return std::vector<std::string>{"a", "b"}; });
  loop->start();
  allQuiet();
  // The resync period is ten minutes plus up to 10 % of jitter. The timer thread wakes every five
  // seconds.
  for (int i = 0; i < 119; ++i) {
    clock_.advance(5s);
    allQuiet();
  }
  EXPECT_EQ(reconciled_.all().size(), 0U);
  for (int i = 0; i < 14; ++i) {
    clock_.advance(5s);
    allQuiet();
  }
  EXPECT_THAT(reconciled_.waitFor(2), UnorderedElementsAre("a", "b"));
}

TEST_F(ControlLoopTest, LogsLongReconcilesFromTimeToTime) {
  auto loop = make([&](const auto&, const std::stop_token& stop) {
    clock_.sleepUntil(base::SteadyTime::max(), stop);
    return ReconcileResult{};
  });
  loop->start();
  loop->add("ns/stuck");
  reconciled_.waitFor(1);
  allQuiet();
  const auto saidDuring = [&](base::Duration step) {
    ::testing::internal::CaptureStderr();
    clock_.advance(step);
    allQuiet();
    return ::testing::internal::GetCapturedStderr();
  };
  EXPECT_EQ(saidDuring(119s), "");
  EXPECT_THAT(saidDuring(5s), AllOf(HasSubstr("reconciling takes long"), HasSubstr("ns/stuck"),
                                    HasSubstr("seconds=124")));
  EXPECT_EQ(saidDuring(5s), "") << "not at every check";
  EXPECT_THAT(saidDuring(120s), HasSubstr("seconds=249"));
}

TEST_F(ControlLoopTest, StopAsksTheWorkersToStopAndWaitsForThem) {
  std::atomic<bool> told = false;
  auto loop = make([&](const auto&, const std::stop_token& stop) {
    clock_.sleepUntil(base::SteadyTime::max(), stop);
    told = stop.stop_requested();
    return ReconcileResult{};
  });
  loop->start();
  loop->add("a");
  reconciled_.waitFor(1);
  allQuiet();
  loop->stop();
  EXPECT_TRUE(told);
}

}  // namespace
}  // namespace stowage::controlloop
