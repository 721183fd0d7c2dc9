#include "scheduling/binding/bind_confirmation.h"

#include <gtest/gtest.h>

namespace stowage::scheduling {
namespace {

TEST(BindConfirmationStates, DoublesThePauseBetweenReadsUpToALimit) {
  BindConfirmation confirmation;
  const base::SteadyTime now{};
  for (const int pause : {1, 2, 4, 8, 10, 10}) {
    confirmation.startRead();
    EXPECT_EQ(confirmation.state(), BindConfirmation::State::kReadingPod);
    confirmation.readLater(now);
    EXPECT_EQ(confirmation.state(), BindConfirmation::State::kReadPodLater);
    EXPECT_EQ(confirmation.readAt(), now + std::chrono::seconds(pause));
  }
}

TEST(BindConfirmationStates, RepeatsABindThreeTimesAndResetsThePauseBetweenReads) {
  BindConfirmation confirmation;
  const base::SteadyTime now{};
  EXPECT_FALSE(confirmation.isRepeat());
  for (const int pause : {10, 50, 250}) {
    confirmation.readLater(now);
    EXPECT_EQ(confirmation.readAt(), now + std::chrono::seconds(1));
    ASSERT_TRUE(confirmation.canRepeat());
    confirmation.planRepeat(now);
    EXPECT_TRUE(confirmation.isRepeat());
    EXPECT_EQ(confirmation.state(), BindConfirmation::State::kAwaitingAnswer);
    EXPECT_EQ(confirmation.sendAt(), now + std::chrono::milliseconds(pause));
  }
  EXPECT_FALSE(confirmation.canRepeat());
}

TEST(BindConfirmationStates, KeepsTheLastAmbiguousResponse) {
  BindConfirmation confirmation;
  confirmation.recordUnclearAnswer(BindOutcome::kUnknown, "timeout");
  EXPECT_TRUE(confirmation.outcomeWasUnknown());
  confirmation.recordUnclearAnswer(BindOutcome::kConflict, "conflict");
  EXPECT_FALSE(confirmation.outcomeWasUnknown());
  EXPECT_EQ(confirmation.error(), "conflict");
}

}  // namespace
}  // namespace stowage::scheduling
