// Advisor works out what an administrator must do to repair this member. The advice appears in the
// group's conditions. Thread safe. The data directory and the clock must outlive it.
#pragma once

#include <functional>
#include <future>
#include <optional>
#include <string>

#include "base/clock.h"
#include "base/mutex.h"
#include "cmd/etcd-agent/data_dir.h"
#include "etcdagent/seeding.h"

namespace stowage::etcd_agent {

class Advisor {
 public:
  // `diagnose` may block for seconds, so it runs in the background.
  Advisor(std::string self, Commands commands, const DataDir& data_dir,
          std::function<std::string()> diagnose, base::Clock& clock);

  // The latest diagnosis of why this member has no leader, if there is one. It does not block.
  std::string withoutLeader();
  void sawLeader();
  // Empty while the volume has enough space.
  [[nodiscard]] std::string fullVolume() const;
  // Returns the message for a successful post-restart hook: "outage: ...", "problem: ..." or "".
  [[nodiscard]] std::string problem(const MemberStatus& status) const;

 private:
  const std::string self_;
  const Commands commands_;
  const DataDir& data_dir_;
  const std::function<std::string()> diagnose_;
  base::Clock& clock_;
  base::Mutex mutex_;
  std::optional<base::SteadyTime> next_diagnosis_ GUARDED_BY(mutex_);
  std::string advice_ GUARDED_BY(mutex_);
  // True if the member has had a leader since the running diagnosis began.
  bool outdated_ GUARDED_BY(mutex_) = false;
  std::future<std::string> running_ GUARDED_BY(mutex_);
};

}  // namespace stowage::etcd_agent
