// Slots implement quorumSafe. Up to three voters share a slot, and the pods of a slot have an
// anti-affinity for each other. A failure domain therefore holds at most one voter of each slot. If
// the number of slots does not exceed the number of voters that the shard may lose, the quorum
// survives the loss of any one domain. The rules do not depend on `replicas`, so scaling restarts
// no pod. See docs/decisions/0009 for the proof and the alternatives. These are pure functions.
#pragma once

#include <span>
#include <vector>

namespace stowage::statefulgroup {

// Three, since quorumSafe needs three zones anyway. Slots of two would need three slots for V=5,
// which is one too many.
inline constexpr int kSlotSize = 3;

// Returns the number of slots for V voters. For odd V >= 3 and even V >= 6, it does not exceed the
// number of voters that the shard may lose.
int slotsNeeded(int voters);

// How many voters of a shard one domain may hold: floor((V-1)/2).
int safeVotersPerDomain(int voters);

// The slot of a new voter: the first one with fewer than three others. Voters that are created in
// the order of their ordinals get floor(position/3).
int slotForNewVoter(std::span<const int> slots_of_others);

// Assigns a voter to another slot. Only its label changes, so the pod is not restarted.
struct SlotMove {
  std::size_t voter = 0;  // index into what compactSlots was given
  int slot = 0;
};
// Returns the fewest moves that give every voter a slot and use no more slots than necessary. A
// moved voter keeps its node, so the guarantee applies only to pods that are scheduled later.
// plan/spread.h checks the current placement.
std::vector<SlotMove> compactSlots(std::span<const int> slots_of_voters);

}  // namespace stowage::statefulgroup
