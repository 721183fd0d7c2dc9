// HeldRoom: the placeholders by which the Nominator keeps other pods out of the room of gangs. A
// placeholder only has requests and a priority. So it holds back pods of at most that priority that
// would take one of these resources. Single-threaded.
#pragma once

#include <map>
#include <unordered_map>

#include "scheduling/algorithm/gangs/gang_room.h"
#include "scheduling/state/context.h"

namespace stowage::scheduling {

class HeldRoom {
 public:
  explicit HeldRoom(Context& context) : context_(context) {}

  // Replaces what the gang holds. Nodes whose amounts stay the same cause no event.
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
  std::uint64_t last_number_ = 0;  // of holds and placeholders
};

}  // namespace stowage::scheduling
