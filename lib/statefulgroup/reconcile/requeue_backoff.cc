#include "statefulgroup/reconcile/requeue_backoff.h"

#include <algorithm>

#include "statefulgroup/reconcile/result_builder.h"

namespace stowage::statefulgroup {

using controlloop::ReconcileResult;

ReconcileResult RequeueBackoff::after(const std::string& key, ReconcileResult result, bool wrote) {
  constexpr base::Duration kMaxDuration = std::chrono::seconds(1);
  const base::MutexLock lock(mutex_);
  if (wrote || result.kind != ReconcileResult::Kind::kRequeueAfter ||
      result.requeue_after > kRequeueSoon) {
    pauses_.erase(key);
    return result;
  }
  base::Duration& pause = pauses_[key];
  pause = std::clamp<base::Duration>(pause * 2, kRequeueSoon, kMaxDuration);
  result.requeue_after = pause;
  return result;
}

void RequeueBackoff::forget(const std::string& key) {
  const base::MutexLock lock(mutex_);
  pauses_.erase(key);
}

}  // namespace stowage::statefulgroup
