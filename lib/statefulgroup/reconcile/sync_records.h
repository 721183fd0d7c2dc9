// SyncRecords: when the agent of each member last confirmed that it is in sync. A new operator
// starts these times again. Thread safety: all methods from any thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/symbols.h"

namespace stowage::statefulgroup {

struct SyncRecord {
  base::WallTime checked{};
  // The role and term that the member had at that time.
  base::Symbol role;
  std::int64_t term = 0;
  std::optional<base::WallTime> asked_since = {};    // the agent works on the question
  bool slowly_confirmed = false;                     // the last 200 came after a 202
  std::optional<base::WallTime> problem_since = {};  // every 200 since then has named a problem
};

class SyncRecords {
 public:
  using ByPod = std::map<base::Symbol, SyncRecord>;  // by uid

  // Moves out the records of a group ("ns/name"). Its reconcile returns them with put().
  ByPod take(const std::string& group) {
    const base::MutexLock lock(mutex_);
    auto found = groups_.extract(group);
    return found ? std::move(found.mapped()) : ByPod();
  }
  void put(const std::string& group, ByPod records) {
    const base::MutexLock lock(mutex_);
    if (!records.empty()) groups_[group] = std::move(records);
  }

 private:
  base::Mutex mutex_;
  std::map<std::string, ByPod> groups_ GUARDED_BY(mutex_);
};

}  // namespace stowage::statefulgroup
