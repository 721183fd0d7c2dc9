#include "base/mutex.h"

#include <gtest/gtest.h>

#include <future>

namespace stowage::base {
namespace {

// Uses another thread, because the thread that holds a std::mutex must not call try_lock() on it.
bool isFree(Mutex& mutex) {
  return std::async(std::launch::async,
                    [&mutex] {
                      if (!mutex.try_lock()) return false;
                      mutex.unlock();
                      return true;
                    })
      .get();
}

TEST(MutexLock, HoldsTheMutexWhileItIsInScope) {
  Mutex mutex;
  {
    MutexLock lock(mutex);
    EXPECT_FALSE(isFree(mutex));
    lock.unlock();
    EXPECT_TRUE(isFree(mutex));
    lock.lock();
    EXPECT_FALSE(isFree(mutex));
  }
  EXPECT_TRUE(isFree(mutex));
  {
    MutexLock lock(mutex);
    lock.unlock();
  }
  EXPECT_TRUE(isFree(mutex));
}

TEST(MutexLock, TakesOverAMutexThatWasLocked) {
  Mutex mutex;
  if (!mutex.try_lock()) FAIL() << "a new mutex is locked";
  {
    const MutexLock lock(mutex, std::adopt_lock);
    EXPECT_FALSE(isFree(mutex));
  }
  EXPECT_TRUE(isFree(mutex));
}

TEST(ReaderLock, LetsOtherReadersIn) {
  SharedMutex mutex;
  const ReaderLock lock(mutex);
  std::async(std::launch::async, [&mutex] { const ReaderLock other(mutex); }).get();
}

}  // namespace
}  // namespace stowage::base
