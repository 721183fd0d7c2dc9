// Mutex and its locks: those of the standard library, annotated so that clang checks the locking
// while it compiles (-Wthread-safety; `make lint` runs it). gcc ignores the annotations.
//
//   base::Mutex mutex_;
//   std::deque<Event> queue_ GUARDED_BY(mutex_);  // read and written only while mutex_ is held
//   void sendLocked() REQUIRES(mutex_);           // called only while mutex_ is held
//
//   base::MutexLock lock(mutex_);
//   changed_.wait(lock, stop, [this]() REQUIRES(mutex_) { return !queue_.empty(); });
//
// Condition variables are std::condition_variable_any: it accepts these locks, and stop tokens.
// Source of the annotations: clang.llvm.org/docs/ThreadSafetyAnalysis.html.
#pragma once

#include <mutex>
#include <shared_mutex>

#if defined(__clang__)
#define STOWAGE_THREAD_ATTRIBUTE(attribute) __attribute__((attribute))
#else
#define STOWAGE_THREAD_ATTRIBUTE(attribute)
#endif

// The member may be used only while the mutex is held.
#define GUARDED_BY(mutex) STOWAGE_THREAD_ATTRIBUTE(guarded_by(mutex))
// The function, or lambda, may be called only while the mutex is held, and does not release it.
#define REQUIRES(mutex) STOWAGE_THREAD_ATTRIBUTE(requires_capability(mutex))

namespace stowage::base {

class STOWAGE_THREAD_ATTRIBUTE(capability("mutex")) Mutex {
 public:
  void lock() STOWAGE_THREAD_ATTRIBUTE(acquire_capability()) { mutex_.lock(); }
  void unlock() STOWAGE_THREAD_ATTRIBUTE(release_capability()) { mutex_.unlock(); }
  [[nodiscard]] bool try_lock() STOWAGE_THREAD_ATTRIBUTE(try_acquire_capability(true)) {
    return mutex_.try_lock();
  }

 private:
  std::mutex mutex_;
};

// Holds a Mutex while it is in scope, but for the time between unlock() and lock().
class STOWAGE_THREAD_ATTRIBUTE(scoped_lockable) MutexLock {
 public:
  explicit MutexLock(Mutex& mutex) STOWAGE_THREAD_ATTRIBUTE(acquire_capability(mutex))
      : mutex_(mutex) {
    mutex_.lock();
  }
  // Takes over a mutex that try_lock() has already locked.
  MutexLock(Mutex& mutex, std::adopt_lock_t /*locked*/)
      STOWAGE_THREAD_ATTRIBUTE(requires_capability(mutex))
      : mutex_(mutex) {}
  ~MutexLock() STOWAGE_THREAD_ATTRIBUTE(release_capability()) {
    if (held_) mutex_.unlock();
  }
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;

  void lock() STOWAGE_THREAD_ATTRIBUTE(acquire_capability()) {
    mutex_.lock();
    held_ = true;
  }
  void unlock() STOWAGE_THREAD_ATTRIBUTE(release_capability()) {
    held_ = false;
    mutex_.unlock();
  }

 private:
  Mutex& mutex_;
  bool held_ = true;
};

// Many readers or one writer.
class STOWAGE_THREAD_ATTRIBUTE(capability("mutex")) SharedMutex {
 public:
  void lock() STOWAGE_THREAD_ATTRIBUTE(acquire_capability()) { mutex_.lock(); }
  void unlock() STOWAGE_THREAD_ATTRIBUTE(release_capability()) { mutex_.unlock(); }
  void lock_shared() STOWAGE_THREAD_ATTRIBUTE(acquire_shared_capability()) { mutex_.lock_shared(); }
  void unlock_shared() STOWAGE_THREAD_ATTRIBUTE(release_shared_capability()) {
    mutex_.unlock_shared();
  }

 private:
  std::shared_mutex mutex_;
};

class STOWAGE_THREAD_ATTRIBUTE(scoped_lockable) WriterLock {
 public:
  explicit WriterLock(SharedMutex& mutex) STOWAGE_THREAD_ATTRIBUTE(acquire_capability(mutex))
      : mutex_(mutex) {
    mutex_.lock();
  }
  ~WriterLock() STOWAGE_THREAD_ATTRIBUTE(release_capability()) { mutex_.unlock(); }
  WriterLock(const WriterLock&) = delete;
  WriterLock& operator=(const WriterLock&) = delete;

 private:
  SharedMutex& mutex_;
};

// Members may be read while it is in scope.
class STOWAGE_THREAD_ATTRIBUTE(scoped_lockable) ReaderLock {
 public:
  explicit ReaderLock(SharedMutex& mutex) STOWAGE_THREAD_ATTRIBUTE(acquire_shared_capability(mutex))
      : mutex_(mutex) {
    mutex_.lock_shared();
  }
  ~ReaderLock() STOWAGE_THREAD_ATTRIBUTE(release_capability()) { mutex_.unlock_shared(); }
  ReaderLock(const ReaderLock&) = delete;
  ReaderLock& operator=(const ReaderLock&) = delete;

 private:
  SharedMutex& mutex_;
};

}  // namespace stowage::base
