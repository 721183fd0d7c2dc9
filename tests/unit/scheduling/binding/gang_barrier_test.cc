#include "scheduling/binding/gang_barrier.h"

#include <gtest/gtest.h>

namespace stowage::scheduling {
namespace {

GangBarrier barrierForTwoOfThree() {
  GangBarrier barrier(2);
  for (const char* uid : {"a", "b", "c"}) barrier.addMember(Symbol(uid));
  return barrier;
}

TEST(GangBarrierStates, OpensPermanentlyWhenEnoughMembersAreReady) {
  GangBarrier barrier = barrierForTwoOfThree();
  EXPECT_FALSE(barrier.arrive());
  EXPECT_FALSE(barrier.tryOpen());
  EXPECT_TRUE(barrier.arrive());
  EXPECT_TRUE(barrier.tryOpen());
  barrier.leave(true);
  barrier.leave(true);
  EXPECT_FALSE(barrier.lacksMembers());
  EXPECT_FALSE(barrier.cancel());
  EXPECT_TRUE(barrier.isOpen());
}

TEST(GangBarrierStates, WaitsForAnotherMemberIfAReadyOneLeaves) {
  GangBarrier barrier = barrierForTwoOfThree();
  barrier.arrive();
  barrier.arrive();
  barrier.leave(true);
  EXPECT_FALSE(barrier.tryOpen());
  EXPECT_TRUE(barrier.arrive());
}

TEST(GangBarrierStates, NoticesThatTooFewMembersRemain) {
  GangBarrier barrier = barrierForTwoOfThree();
  barrier.leave(false);
  EXPECT_FALSE(barrier.lacksMembers());
  barrier.leave(false);
  EXPECT_TRUE(barrier.lacksMembers());
}

TEST(GangBarrierStates, NeverOpensOnceCancelled) {
  GangBarrier barrier = barrierForTwoOfThree();
  barrier.arrive();
  barrier.arrive();
  EXPECT_TRUE(barrier.cancel());
  EXPECT_FALSE(barrier.cancel());
  EXPECT_FALSE(barrier.arrive());
  EXPECT_FALSE(barrier.tryOpen());
}

}  // namespace
}  // namespace stowage::scheduling
