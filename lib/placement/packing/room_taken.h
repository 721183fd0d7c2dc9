// RoomTaken says how much a pod would take of the capacity that is left on a node for node-bound
// pods, which can run nowhere else.
#pragma once

namespace stowage::placement {

struct RoomTaken {
  double of_all = 0;     // The share of all that capacity, from 0 to 1.
  double of_return = 0;  // The share of the part that absent pods need to return.
};

}  // namespace stowage::placement
