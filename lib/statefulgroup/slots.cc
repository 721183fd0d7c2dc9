#include "statefulgroup/slots.h"

#include <algorithm>
#include <map>

#include "statefulgroup/quorum.h"

namespace stowage::statefulgroup {

namespace {

// Counts the voters in each slot, and ignores voters without a slot.
std::map<int, int> countBySlot(std::span<const int> slots) {
  std::map<int, int> counts;
  for (const int slot : slots) {
    if (slot >= 0) ++counts[slot];
  }
  return counts;
}

int firstFreeSlot(const std::map<int, int>& counts) {
  int slot = 0;
  for (const auto& [used, count] : counts) {
    if (used > slot || count < kSlotSize) break;
    slot = used + 1;
  }
  return slot;
}

// Such a slot exists whenever fewer slots would be enough.
int firstPartlyUsedSlot(const std::map<int, int>& counts) {
  for (const auto& [slot, count] : counts) {
    if (count < kSlotSize) return slot;
  }
  return firstFreeSlot(counts);
}

// In a tie, returns the slot with the highest number.
int emptiestSlot(const std::map<int, int>& counts) {
  return std::min_element(counts.rbegin(), counts.rend(),
                          [](const auto& a, const auto& b) { return a.second < b.second; })
      ->first;
}

}  // namespace

int slotsNeeded(int voters) { return (std::max(voters, 0) + kSlotSize - 1) / kSlotSize; }

int safeVotersPerDomain(int voters) { return toleratedFailures(voters); }

int slotForNewVoter(std::span<const int> slots_of_others) {
  return firstFreeSlot(countBySlot(slots_of_others));
}

std::vector<SlotMove> compactSlots(std::span<const int> slots_of_voters) {
  std::vector<int> slots(slots_of_voters.begin(), slots_of_voters.end());
  auto counts = countBySlot(slots);
  std::vector<SlotMove> moves;
  const auto move = [&](std::size_t voter, int slot) {
    ++counts[slot];
    slots[voter] = slot;
    moves.push_back({voter, slot});
  };
  for (std::size_t voter = 0; voter < slots.size(); ++voter) {
    if (slots[voter] < 0) move(voter, firstFreeSlot(counts));
  }
  const auto needed = static_cast<std::size_t>(slotsNeeded(static_cast<int>(slots.size())));
  while (counts.size() > needed) {
    // Emptying the emptiest slot moves the fewest voters; the other slots can take them.
    const int emptied = emptiestSlot(counts);
    counts.erase(emptied);
    for (std::size_t voter = 0; voter < slots.size(); ++voter) {
      if (slots[voter] == emptied) move(voter, firstPartlyUsedSlot(counts));
    }
  }
  return moves;
}

}  // namespace stowage::statefulgroup
