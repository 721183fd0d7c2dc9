// HeldRoom reserves capacity for gangs by adding placeholder pods to the Nominator. A placeholder
// has only requests and a priority, so it blocks pods of at most that priority that need the same
// resources. Single-threaded.
#pragma once

#include <map>
#include <unordered_map>

#include "scheduling/algorithm/gangs/gang_room.h"
#include "scheduling/state/context.h"

namespace stowage::scheduling {

class HeldRoom {
 public:
  explicit HeldRoom(Context& context) : context_(context) {}

  // Replaces the gang's reservations. Nodes whose amounts stay the same cause no queue event.
  void set(const Gang& gang, GangHold::Reason reason, const AmountsByNode& room, bool has_devices);
  void release(const GangKey& key);

 private:
  struct Placeholder {
    Amounts amounts;
    kubeapi::PodPtr pod;
  };
  using ByNode = std::map<Symbol, Placeholder>;

  void requeueHeldBack();

  Context& context_;
  std::unordered_map<GangKey, ByNode, GangKeyHash> placeholders_;
  // This counter gives holds and placeholders their unique numbers.
  std::uint64_t last_number_ = 0;
};

}  // namespace stowage::scheduling
