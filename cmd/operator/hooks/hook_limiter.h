// HookLimiter decides whether an agent may be called now. A hanging agent blocks a worker until the
// hook's timeout, which a tenant can set to up to a minute. A namespace is slow if one of its
// agents has recently been slow. All slow namespaces share a limited number of workers, and each
// also has a limit of its own. Slow
// namespaces can therefore delay each other, but not other namespaces. Because any agent may hang,
// the total number of calls is also limited, which keeps one worker free for groups without agents.
//
// It is thread safe and never blocks. A namespace is considered slow for a minute after its last
// slow call. The clock must outlive the limiter, and the limiter must outlive every Turn.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/clock.h"
#include "base/mutex.h"

namespace stowage::operator_cmd {

class HookLimiter {
 public:
  // The maximum concurrent calls in total, in all slow namespaces together, and in one slow
  // namespace.
  struct Limits {
    int all = 1;
    int slow = 1;
    int slow_of_one = 1;
  };

  // A Turn is the permission to make one call. Its destructor releases the permission.
  class Turn {
   public:
    Turn(HookLimiter& turns, std::string ns, base::SteadyTime began);
    ~Turn();
    Turn(Turn&& other) noexcept
        : turns_(std::exchange(other.turns_, nullptr)),
          ns_(std::move(other.ns_)),
          began_(other.began_) {}
    Turn& operator=(Turn&&) = delete;

   private:
    HookLimiter* turns_;
    std::string ns_;
    base::SteadyTime began_;
  };

  HookLimiter(Limits limits, base::Clock& clock) : limits_(limits), clock_(clock) {}
  HookLimiter(const HookLimiter&) = delete;
  HookLimiter& operator=(const HookLimiter&) = delete;

  // Returns the permission to call an agent in `ns`, or nullopt if too many calls are running.
  std::optional<Turn> take(const std::string& ns);
  // Returns the number of tracked namespaces.
  [[nodiscard]] std::size_t size() const;

 private:
  struct Namespace {
    std::multiset<base::SteadyTime> calls;  // start times of running calls
    base::SteadyTime slow_until;
    [[nodiscard]] bool isSlow(base::SteadyTime now) const;
  };
  void end(const std::string& ns, base::SteadyTime began);

  const Limits limits_;
  base::Clock& clock_;
  mutable base::Mutex mutex_;
  std::map<std::string, Namespace> namespaces_ GUARDED_BY(mutex_);
};

}  // namespace stowage::operator_cmd
