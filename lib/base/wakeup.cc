#include "base/wakeup.h"

#include <utility>

namespace stowage::base {

std::uint64_t Wakeup::notifications() const {
  const MutexLock lock(mutex_);
  return notifications_;
}

void Wakeup::sleepUntil(SteadyTime deadline, std::uint64_t seen, const std::stop_token& stop) {
  std::stop_token wake;
  {
    const MutexLock lock(mutex_);
    if (notifications_ != seen) return;
    wake = wake_.get_token();
  }
  // All sleepers share `wake`. A stop ends it through notify(), which gives the others a new one.
  const std::stop_callback on_stop(stop, [this] { notify(); });
  clock_.sleepUntil(deadline, wake);
}

void Wakeup::notify() {
  std::stop_source woken;
  {
    const MutexLock lock(mutex_);
    ++notifications_;
    woken = std::exchange(wake_, std::stop_source());
  }
  woken.request_stop();
}

}  // namespace stowage::base
