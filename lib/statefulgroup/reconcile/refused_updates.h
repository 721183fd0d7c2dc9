// RefusedUpdates: pods that cannot be updated in place to a revision, since the API server or an
// admission policy refuses the change. They are recreated. After a restart of the operator the next
// write is refused again. Thread safety: all methods from any thread.
#pragma once

#include <cstddef>
#include <set>
#include <utility>

#include "base/mutex.h"
#include "base/symbols.h"

namespace stowage::statefulgroup {

class RefusedUpdates {
 public:
  void add(const base::Symbol& pod_uid, const base::Symbol& revision);
  [[nodiscard]] bool has(const base::Symbol& pod_uid, const base::Symbol& revision) const;

  // No event tells when an entry is obsolete, so the set is cleared when it reaches this size.
  static constexpr std::size_t kMaxEntries = 4096;

 private:
  mutable base::Mutex mutex_;
  std::set<std::pair<base::Symbol, base::Symbol>> refused_ GUARDED_BY(mutex_);
};

}  // namespace stowage::statefulgroup
