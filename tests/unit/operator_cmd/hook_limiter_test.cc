// Tests the limits on concurrent hook calls. Hanging agents may delay each other, but must not
// delay the agents of other namespaces.
#include "cmd/operator/hooks/hook_limiter.h"

#include <gmock/gmock.h>

#include <vector>

#include "testing/api/stepping_clock.h"

namespace stowage::operator_cmd {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using Turn = std::optional<HookLimiter::Turn>;

class HookLimiterTest : public ::testing::Test {
 protected:
  void call(const std::string& ns, base::Duration time) {
    const Turn turn = turns_.take(ns);
    ASSERT_TRUE(turn.has_value());
    clock_.advance(time);
  }
  void expectNoLimit(const std::string& ns) {
    std::vector<Turn> turns;
    for (int i = 0; i < kAll; ++i) {
      turns.push_back(turns_.take(ns));
      EXPECT_TRUE(turns.back().has_value());
    }
    turns.clear();
    EXPECT_EQ(turns_.size(), 0U);
  }

  static constexpr int kAll = 5;
  testing::SteppingClock clock_;
  HookLimiter turns_{{kAll, 3, 2}, clock_};
};

TEST_F(HookLimiterTest, AgentsThatAnswerAtOnceHaveNoLimit) {
  call("fast", milliseconds(5));
  expectNoLimit("fast");
}

TEST_F(HookLimiterTest, ASlowNamespaceIsLimitedWithoutAffectingOthers) {
  call("slow", seconds(2));
  const Turn first = turns_.take("slow");
  const Turn second = turns_.take("slow");
  EXPECT_TRUE(first && second);
  EXPECT_FALSE(turns_.take("slow").has_value());
  EXPECT_TRUE(turns_.take("fast").has_value());
}

TEST_F(HookLimiterTest, SlowNamespacesShareOneLimitThatDoesNotAffectOthers) {
  std::vector<Turn> turns;
  for (const char* ns : {"one", "two", "three", "four"}) call(ns, seconds(2));
  for (const char* ns : {"one", "two", "three"}) {
    turns.push_back(turns_.take(ns));
    EXPECT_TRUE(turns.back().has_value()) << ns;
  }
  EXPECT_FALSE(turns_.take("four").has_value());
  EXPECT_TRUE(turns_.take("fast").has_value());
  turns.pop_back();
  EXPECT_TRUE(turns_.take("four").has_value());
}

TEST_F(HookLimiterTest, SlownessIsForgottenAfterAMinute) {
  call("slow", seconds(2));
  clock_.advance(seconds(59));
  EXPECT_EQ(turns_.size(), 1U);
  clock_.advance(seconds(1));
  expectNoLimit("slow");
}

// The total limit already applies before any call in the namespace has been slow.
TEST_F(HookLimiterTest, HangingAgentsLeaveAWorkerToOthers) {
  std::vector<Turn> turns;
  for (int i = 0; i < kAll; ++i) turns.push_back(turns_.take("new"));
  EXPECT_TRUE(turns.back().has_value());
  EXPECT_FALSE(turns_.take("new").has_value());
  turns.resize(2);
  EXPECT_TRUE(turns_.take("new").has_value());
  // After a second, the calls in progress count as slow.
  clock_.advance(seconds(1));
  EXPECT_FALSE(turns_.take("new").has_value());
  EXPECT_TRUE(turns_.take("fast").has_value());
}

}  // namespace
}  // namespace stowage::operator_cmd
