#include "base/clock.h"

#include "base/condition_variable.h"

namespace stowage::base {

SteadyTime SystemClock::now() const { return std::chrono::steady_clock::now(); }
WallTime SystemClock::wallNow() const { return std::chrono::system_clock::now(); }

bool SystemClock::sleepUntil(SteadyTime deadline, const std::stop_token& stop) {
  Mutex mutex;
  ConditionVariable wake;
  MutexLock lock(mutex);
  wake.wait(lock, stop, deadline, [] { return false; });
  return !stop.stop_requested();
}

ManualClock::ManualClock(WallTime start) : now_(std::chrono::hours(1)), wall_(start) {}

SteadyTime ManualClock::now() const {
  const MutexLock lock(mutex_);
  return now_;
}

WallTime ManualClock::wallNow() const {
  const MutexLock lock(mutex_);
  return wall_;
}

bool ManualClock::sleepUntil(SteadyTime deadline, const std::stop_token& stop) {
  MutexLock lock(mutex_);
  if (now_ < deadline) {
    const auto place = deadlines_.insert(deadline);
    changed_.notify_all();
    changed_.wait(lock, stop, [&]() REQUIRES(mutex_) { return now_ >= deadline; });
    // If the deadline has passed, advance() has already erased it.
    if (now_ < deadline) deadlines_.erase(place);
  }
  return !stop.stop_requested();
}

void ManualClock::advance(Duration step) {
  const MutexLock lock(mutex_);
  now_ += step;
  wall_ += std::chrono::duration_cast<WallTime::duration>(step);
  deadlines_.erase(deadlines_.begin(), deadlines_.upper_bound(now_));
  changed_.notify_all();
}

int ManualClock::sleepers() const {
  const MutexLock lock(mutex_);
  return static_cast<int>(deadlines_.size());
}

bool ManualClock::waitForSleepers(int count, Duration limit) const {
  MutexLock lock(mutex_);
  return changed_.wait_for(
      lock, limit, [&]() REQUIRES(mutex_) { return static_cast<int>(deadlines_.size()) >= count; });
}

}  // namespace stowage::base
