// RequeueBackoff slows down a group that keeps asking for an immediate reconcile without writing
// anything, because it waits for a change that does not come. All methods are thread safe.
#pragma once

#include <map>
#include <string>

#include "base/mutex.h"
#include "controlloop/control_loop.h"

namespace stowage::statefulgroup {

class RequeueBackoff {
 public:
  // Returns `result` with the group's backoff, which is at most a second and ends at the next watch
  // event. `wrote` says whether the API server accepted a write.
  controlloop::ReconcileResult after(const std::string& key, controlloop::ReconcileResult result,
                                     bool wrote);
  // The group was deleted.
  void forget(const std::string& key);

 private:
  base::Mutex mutex_;
  std::map<std::string, base::Duration> pauses_ GUARDED_BY(mutex_);
};

}  // namespace stowage::statefulgroup
