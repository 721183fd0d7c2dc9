// GroupWatcher: records the changes to pods, claims, groups, budgets and revisions of a namespace
// for HistoryJudge, from its construction to stop(), also across outages of the API server. Each
// resource has a thread of its own. Not thread safe itself. Ownership: api outlives it.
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

  // The object with that uid was deleted, is terminating, or has not returned after a gap.
  [[nodiscard]] bool sawGo(const std::string& uid);
  // Ends the watches. Returns the changes in the order of the API server.
  std::vector<Change> stop();

 private:
  void watch(const k8sclient::ResourceType& type, const std::stop_token& stop);
  // False: the watch cannot continue from its last version.
  bool take(const std::string& resource, std::string_view line, std::string& version);
  void lost(const std::string& resource, std::string& version);

  k8sclient::ApiClient& api_;
  const std::string ns_;
  std::mutex mutex_;  // guards what follows
  std::vector<Change> changes_;
  std::set<std::string> going_;               // uids
  std::map<std::string, std::string> seen_;   // resources by uid
  std::set<std::string> missing_;             // uids that were seen before a gap, and not since
  std::int64_t newest_ = 0;                   // version
  std::map<std::string, std::int64_t> gaps_;  // by resource: the version of the list after a gap
  std::vector<std::jthread> threads_;
};

}  // namespace stowage::testing
