// PrunedStatuses: the last status of each group from which the API server has removed fields, since
// the installed CustomResourceDefinition is older than the operator. The caches then never show
// what was written, and every reconcile would write it again. After a restart of the operator, each
// such group is written once more. Thread safety: all methods from any thread.
#pragma once

#include <map>
#include <string>

#include "base/mutex.h"
#include "kubeapi/stowage/stateful_group.h"

namespace stowage::statefulgroup {

class PrunedStatuses {
 public:
  // The API server has accepted `written` for the group, and has `stored` now.
  void wrote(const kubeapi::group::Status& written, const kubeapi::StatefulGroup& stored);
  // Returns whether this status was already written and the group has not changed since.
  [[nodiscard]] bool has(const kubeapi::StatefulGroup& group,
                         const kubeapi::group::Status& status) const;
  // Forgets a deleted group, given as "ns/name".
  void forget(const std::string& group);

 private:
  struct Entry {
    std::string resource_version;  // of the group with the pruned status
    kubeapi::group::Status written;
  };

  mutable base::Mutex mutex_;
  std::map<std::string, Entry> groups_ GUARDED_BY(mutex_);
};

}  // namespace stowage::statefulgroup
