#include "scheduling/algorithm/preemption/refused_evictions.h"

#include <gtest/gtest.h>

#include <string>

namespace stowage::scheduling {
namespace {

using namespace std::chrono_literals;

const base::SteadyTime kStart{1h};

TEST(RefusedEvictions, BlockAVictimForAGrowingTimeFromTheSecondFailure) {
  RefusedEvictions refused;
  base::SteadyTime now = kStart;
  refused.refused("a", now);
  EXPECT_FALSE(refused.barred("a", now));
  for (const base::Duration pause : {1min, 2min, 4min, 8min, 16min, 32min, 60min, 60min}) {
    refused.refused("a", now);
    EXPECT_TRUE(refused.barred("a", now + pause - 1s));
    EXPECT_FALSE(refused.barred("a", now + pause));
    EXPECT_FALSE(refused.barred("b", now));
    now += pause;
  }
  refused.forget("a");
  refused.refused("a", now);
  EXPECT_FALSE(refused.barred("a", now));
}

TEST(RefusedEvictions, KeepALimitedNumberOfEntries) {
  RefusedEvictions refused;
  refused.refused("barred", kStart);
  refused.refused("barred", kStart);
  for (std::size_t i = 0; i < 2 * RefusedEvictions::kMaxEntries; ++i) {
    refused.refused(base::Symbol(std::to_string(i)), kStart + 1s);
  }
  EXPECT_EQ(refused.size(), RefusedEvictions::kMaxEntries);
  EXPECT_TRUE(refused.barred("barred", kStart + 2s));
}

}  // namespace
}  // namespace stowage::scheduling
