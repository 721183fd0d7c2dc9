// TokenBucket: client-side rate limit in queries per second with a burst. Thread safe.
#pragma once

#include "base/clock.h"
#include "base/mutex.h"

namespace stowage::k8sclient {

class TokenBucket {
 public:
  // `qps` > 0, `burst` >= 1.
  TokenBucket(double qps, int burst) : qps_(qps), burst_(burst), tokens_(burst) {}

  // Reserves one token and returns how long the caller must wait before using it. If the wait
  // exceeds `longest`, it is still returned, but no token is reserved.
  base::Duration take(base::SteadyTime now, base::Duration longest);

 private:
  const double qps_;
  const double burst_;
  base::Mutex mutex_;
  double tokens_ GUARDED_BY(mutex_);
  base::SteadyTime last_ GUARDED_BY(mutex_) = {};
};

}  // namespace stowage::k8sclient
