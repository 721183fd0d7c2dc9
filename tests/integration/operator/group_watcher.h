// GroupWatcher records the changes to a namespace's pods, claims, groups, budgets and revisions for
// HistoryJudge. It watches from its construction until stop(), including across outages of the API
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
  // Ends the watches. Returns the changes in the order of the API server.
  std::vector<Change> stop();

 private:
  void watch(const k8sclient::ResourceType& type, const std::stop_token& stop);
  // Records one watch event. Returns false if the watch cannot continue from its last version.
  bool take(const std::string& resource, std::string_view line, std::string& version);
  void lost(const std::string& resource, std::string& version);

  k8sclient::ApiClient& api_;
  const std::string ns_;
  std::mutex mutex_;  // guards what follows
  std::vector<Change> changes_;
  std::set<std::string> going_;               // uids of deleted or terminating objects
  std::map<std::string, std::string> seen_;   // resources by uid
  std::set<std::string> missing_;             // uids that were seen before a gap, and not since
  std::int64_t newest_ = 0;                   // the highest resource version seen
  std::map<std::string, std::int64_t> gaps_;  // by resource: the version of the list after a gap
  std::vector<std::jthread> threads_;
};

}  // namespace stowage::testing
