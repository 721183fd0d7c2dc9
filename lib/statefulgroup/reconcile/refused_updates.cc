#include "statefulgroup/reconcile/refused_updates.h"

namespace stowage::statefulgroup {

void RefusedUpdates::add(const base::Symbol& pod_uid, const base::Symbol& revision) {
  const base::MutexLock lock(mutex_);
  if (refused_.size() >= kMaxEntries) refused_.clear();
  refused_.emplace(pod_uid, revision);
}

bool RefusedUpdates::has(const base::Symbol& pod_uid, const base::Symbol& revision) const {
  const base::MutexLock lock(mutex_);
  return refused_.contains({pod_uid, revision});
}

}  // namespace stowage::statefulgroup
