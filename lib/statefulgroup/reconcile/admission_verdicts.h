// AdmissionVerdicts: what dry runs have shown about changes in place from one revision to another.
// Each dry run calls all admission webhooks, so a rollout makes them once. After a restart the
// operator makes them again. Thread safety: all methods from any thread.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/mutex.h"

namespace stowage::statefulgroup {

struct AdmissionVerdict {
  // If not empty, this is why the dry run returned no pod, for example because of a quota.
  std::string unknown;
  std::string difference;  // admissionDifference()
  // The container names of a new pod. The list is empty if they are unknown or random.
  std::vector<std::string> containers;
};

class AdmissionVerdicts {
 public:
  void add(const std::string& key, const AdmissionVerdict& verdict) {
    const base::MutexLock lock(mutex_);
    if (verdicts_.size() >= kMaxEntries) verdicts_.clear();
    verdicts_[key] = verdict;
  }
  [[nodiscard]] std::optional<AdmissionVerdict> find(const std::string& key) const {
    const base::MutexLock lock(mutex_);
    const auto found = verdicts_.find(key);
    return found == verdicts_.end() ? std::nullopt : std::optional(found->second);
  }

  // No event tells when an entry is obsolete, so the cache is cleared when it reaches this size.
  static constexpr std::size_t kMaxEntries = 4096;

 private:
  mutable base::Mutex mutex_;
  std::map<std::string, AdmissionVerdict> verdicts_ GUARDED_BY(mutex_);
};

}  // namespace stowage::statefulgroup
