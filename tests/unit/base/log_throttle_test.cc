#include "base/log_throttle.h"

#include <gtest/gtest.h>

namespace stowage::base {
namespace {

using std::chrono::seconds;

TEST(LogThrottle, RepeatedMessagesAreSuppressedForAWhile) {
  LogThrottle repeats(seconds(60));
  const SteadyTime start{seconds(1000)};
  EXPECT_TRUE(repeats.allow("refused", start));
  EXPECT_FALSE(repeats.allow("refused", start + seconds(59)));
  EXPECT_TRUE(repeats.allow("refused", start + seconds(60)));
  EXPECT_FALSE(repeats.allow("refused", start + seconds(61)));
}

TEST(LogThrottle, OtherMessagesAreLogged) {
  LogThrottle repeats(seconds(60));
  const SteadyTime start{seconds(1000)};
  EXPECT_TRUE(repeats.allow("refused", start));
  EXPECT_TRUE(repeats.allow("timed out", start));
  // Two alternating messages are both suppressed. Messages alternate like this when a watch and the
  // list that follows it keep failing.
  EXPECT_FALSE(repeats.allow("refused", start + seconds(1)));
  EXPECT_FALSE(repeats.allow("timed out", start + seconds(2)));
}

TEST(LogThrottle, OldMessagesAreForgottenAfterManyDifferentOnes) {
  LogThrottle repeats(seconds(60));
  const SteadyTime start{seconds(1000)};
  for (int i = 0; i < 100; ++i) EXPECT_TRUE(repeats.allow(std::to_string(i), start));
  EXPECT_FALSE(repeats.allow("99", start));
  EXPECT_TRUE(repeats.allow("0", start));
}

TEST(LogThrottle, TheSameMessageIsLoggedAgainAfterForget) {
  LogThrottle repeats(seconds(60));
  const SteadyTime start{seconds(1000)};
  EXPECT_TRUE(repeats.allow("refused", start));
  repeats.forget();
  EXPECT_TRUE(repeats.allow("refused", start + seconds(1)));
}

}  // namespace
}  // namespace stowage::base
