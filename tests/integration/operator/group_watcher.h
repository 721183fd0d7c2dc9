// GroupWatcher records every change to a namespace's pods, PersistentVolumeClaims, StatefulGroups,
// PodDisruptionBudgets and ControllerRevisions, so that HistoryJudge can check them for safety
// violations. It watches from its construction until stop(), including across outages of the API
// server, with one thread per resource. Not thread safe. `api` must outlive it.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <set>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "k8sclient/rest/api_client.h"
#include "testing/statefulgroup/history_judge.h"

namespace stowage::testing {

class GroupWatcher {
 public:
  GroupWatcher(k8sclient::ApiClient& api, std::string ns);
  ~GroupWatcher();
  GroupWatcher(const GroupWatcher&) = delete;
  GroupWatcher& operator=(const GroupWatcher&) = delete;

  // Returns true if the object was deleted, is terminating, or was not listed again after an
  // interrupted watch.
  [[nodiscard]] bool sawGo(const std::string& uid);
  // Stops the watches and returns the changes, ordered by resource version.
  std::vector<Change> stop();

 private:
  void watch(const k8sclient::ResourceType& type, const std::stop_token& stop);
  // Records one watch event. Returns false if the watch cannot continue from its last version.
  bool take(const std::string& resource, std::string_view line, std::string& version);
  void lost(const std::string& resource, std::string& version);

  k8sclient::ApiClient& api_;
  const std::string ns_;
  std::mutex mutex_;  // Guards the fields below.
  std::vector<Change> changes_;
  std::set<std::string> going_;               // The UIDs of deleted or terminating objects.
  std::map<std::string, std::string> seen_;   // Maps each UID to its resource, such as "pods".
  std::set<std::string> missing_;             // The UIDs not seen again since an interruption.
  std::int64_t newest_ = 0;                   // The highest resource version seen.
  std::map<std::string, std::int64_t> gaps_;  // newest_ at each resource's last interruption.
  std::vector<std::jthread> threads_;
};

}  // namespace stowage::testing
