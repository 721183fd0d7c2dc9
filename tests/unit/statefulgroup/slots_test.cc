#include "statefulgroup/slots.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "statefulgroup/quorum.h"

namespace stowage::statefulgroup {
namespace {

// Returns whether the slots keep every placement within safeVotersPerDomain(). A negative value
// stands for a voter without a slot, which may be placed anywhere.
bool slotsAreSafe(const std::vector<int>& slots_of_voters) {
  std::map<int, int> counts;
  for (const int slot : slots_of_voters) ++counts[slot];
  // A voter may have been moved into an overfull slot, so its members can share a domain.
  int largest = 0;
  for (const auto& [slot, count] : counts)
    largest += slot < 0 ? count : (count + kSlotSize - 1) / kSlotSize;
  return largest <= safeVotersPerDomain(static_cast<int>(slots_of_voters.size()));
}

// A slot is a set of up to three voters whose pods must run in different failure domains. This
// function tries every such placement, and returns the most voters that end up in one domain.
int worstDomain(const std::vector<int>& slots, int domains) {
  int worst = 0;
  std::vector<int> at(slots.size());
  std::vector<int> count(static_cast<std::size_t>(domains));
  const auto place = [&](auto& self, std::size_t voter) -> void {
    if (voter == slots.size()) {
      worst = std::max(worst, *std::max_element(count.begin(), count.end()));
      return;
    }
    for (int domain = 0; domain < domains; ++domain) {
      bool repelled = false;
      for (std::size_t other = 0; other < voter; ++other) {
        repelled = repelled || (slots[other] == slots[voter] && at[other] == domain);
      }
      if (repelled) continue;
      at[voter] = domain;
      ++count[static_cast<std::size_t>(domain)];
      self(self, voter + 1);
      --count[static_cast<std::size_t>(domain)];
    }
  };
  place(place, 0);
  return worst;
}

// Adds voters one at a time, each to the first slot that is not full.
std::vector<int> oneAfterTheOther(int voters) {
  std::vector<int> slots;
  for (int i = 0; i < voters; ++i) slots.push_back(slotForNewVoter(slots));
  return slots;
}

TEST(Slots, VotersAddedInOrderFillEachSlotWithThree) {
  EXPECT_EQ(oneAfterTheOther(8), (std::vector<int>{0, 0, 0, 1, 1, 1, 2, 2}));
}

TEST(Slots, TheSlotCountNeverExceedsTheToleratedFailures) {
  for (int voters = 3; voters <= 99; ++voters) {
    if (voters == 4) continue;  // four voters tolerate one failure but need two slots
    EXPECT_LE(slotsNeeded(voters), safeVotersPerDomain(voters)) << voters;
  }
  EXPECT_FALSE(slotsAreSafe(oneAfterTheOther(4)));
  EXPECT_FALSE(slotsAreSafe(oneAfterTheOther(2)));
}

// Tries every placement of 3, 5 and 7 voters in three and four domains, and of 9 voters in three.
TEST(Slots, NoPlacementPutsMoreVotersInADomainThanMayBeLost) {
  for (const int voters : {3, 5, 7, 9}) {
    const auto slots = oneAfterTheOther(voters);
    ASSERT_TRUE(slotsAreSafe(slots));
    for (const int domains : {3, 4}) {
      if (voters == 9 && domains == 4) continue;
      EXPECT_LE(worstDomain(slots, domains), safeVotersPerDomain(voters)) << voters;
    }
  }
}

// The operator does not compute a slot as floor(ordinal/3), because with a gap in the ordinals, two
// of three voters could share a domain.
TEST(Slots, DerivingSlotsFromOrdinalsIsUnsafeWithAGap) {
  const std::vector<int> ordinals = {0, 2, 3};  // 1 is offline
  std::vector<int> slots;
  for (const int ordinal : ordinals) slots.push_back(ordinal / 3);
  EXPECT_FALSE(slotsAreSafe(slots));
  EXPECT_GT(worstDomain(slots, 3), safeVotersPerDomain(3));
  // The voter that replaces the offline one takes its slot.
  EXPECT_EQ(slotForNewVoter(std::vector<int>{0, 0}), 0);
}

TEST(Slots, RecreatedVotersReuseTheFreedSlots) {
  // Five voters had the slots 0, 0, 0, 1, 1. The pods of the second and the last were deleted.
  EXPECT_EQ(slotForNewVoter(std::vector<int>{0, 0, 1}), 0);
  EXPECT_EQ(slotForNewVoter(std::vector<int>{0, 0, 0, 1}), 1);
  EXPECT_EQ(slotForNewVoter(std::vector<int>{}), 0);
  EXPECT_EQ(slotForNewVoter(std::vector<int>{2, 2, 2}), 0);
}

TEST(Slots, VotersMoveOnlyWhenTooManySlotsAreInUse) {
  EXPECT_TRUE(compactSlots(oneAfterTheOther(7)).empty());
  // There were seven voters, and two voters of slot 0 have left.
  const std::vector<int> sparse = {0, 1, 1, 1, 2};
  const auto moves = compactSlots(sparse);
  ASSERT_EQ(moves.size(), 1U);
  EXPECT_EQ(moves[0].voter, 4U);
  EXPECT_EQ(moves[0].slot, 0);
  // A voter without a slot gets one.
  const std::vector<int> without = {0, -1, 0};
  EXPECT_FALSE(slotsAreSafe(without));
  const auto given = compactSlots(without);
  ASSERT_EQ(given.size(), 1U);
  EXPECT_EQ(given[0].voter, 1U);
  EXPECT_EQ(given[0].slot, 0);
}

// Scaling at the highest ordinals, as a StatefulSet does, moves no voter.
RC_GTEST_PROP(Slots, ScalingAtTheHighestOrdinalsMovesNoVoter, ()) {
  std::vector<int> slots;
  for (int i = 0; i < 40; ++i) {
    if (slots.empty() || *rc::gen::arbitrary<bool>()) {
      slots.push_back(slotForNewVoter(slots));
      RC_ASSERT(slots.back() == static_cast<int>(slots.size() - 1) / kSlotSize);
    } else {
      slots.pop_back();
    }
    RC_ASSERT(compactSlots(slots).empty());
  }
}

// After any additions and removals, compaction leaves no more slots than needed, and none is
// overfull.
RC_GTEST_PROP(Slots, AreSafeAfterCompactionWhateverVotersWereAddedOrRemoved, ()) {
  std::vector<int> slots;
  for (int i = 0; i < 30; ++i) {
    if (slots.empty() || *rc::gen::arbitrary<bool>()) {
      slots.push_back(slotForNewVoter(slots));
    } else {
      slots.erase(slots.begin() +
                  *rc::gen::inRange<std::ptrdiff_t>(0, static_cast<std::ptrdiff_t>(slots.size())));
    }
    if (*rc::gen::inRange(0, 3) != 0) continue;  // sometimes skip the compaction
    for (const SlotMove& move : compactSlots(slots)) {
      RC_ASSERT(slots[move.voter] != move.slot);
      slots[move.voter] = move.slot;
    }
    std::map<int, int> counts;
    for (const int slot : slots) ++counts[slot];
    for (const auto& [slot, count] : counts) RC_ASSERT(count <= kSlotSize);
    const int voters = static_cast<int>(slots.size());
    RC_ASSERT(static_cast<int>(counts.size()) <= slotsNeeded(voters));
    if (voters >= 3 && voters != 4) RC_ASSERT(slotsAreSafe(slots));
  }
}

}  // namespace
}  // namespace stowage::statefulgroup
