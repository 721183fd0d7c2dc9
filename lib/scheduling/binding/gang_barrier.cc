#include "scheduling/binding/gang_barrier.h"

namespace stowage::scheduling {

bool GangBarrier::arrive() { return isClosed() && ++ready_ >= needed_; }

bool GangBarrier::tryOpen() {
  if (!isClosed() || ready_ < needed_) return false;
  state_ = State::kOpen;
  return true;
}

void GangBarrier::leave(bool had_arrived) {
  if (!isClosed()) return;
  if (had_arrived) --ready_;
  ++lost_;
}

bool GangBarrier::cancel() {
  if (!isClosed()) return false;
  state_ = State::kCancelled;
  return true;
}

}  // namespace stowage::scheduling
