// ConfirmedClaims: the claims that belong to their group for certain, by uid: a pod of the group
// uses them, or the API server has shown that no other owner does. Claims without a pod are
// confirmed again from time to time, and when the group is being deleted: a StatefulSet may have
// begun to use them, and no event tells the operator. After a restart of the operator all are
// confirmed again. Thread safety: all methods from any thread.
#pragma once

#include <map>
#include <set>
#include <string>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/symbols.h"

namespace stowage::statefulgroup {

class ConfirmedClaims {
 public:
  struct Known {
    std::set<base::Symbol> uids;
    base::WallTime looked_up{};  // when claims without a pod were confirmed last
    bool being_deleted = false;  // the group was being deleted then
  };

  // `group` is the key "ns/name".
  [[nodiscard]] Known of(const std::string& group) const;
  void replace(const std::string& group, Known known);
  // The group was deleted.
  void forget(const std::string& group);

 private:
  mutable base::Mutex mutex_;
  std::map<std::string, Known> groups_ GUARDED_BY(mutex_);
};

}  // namespace stowage::statefulgroup
