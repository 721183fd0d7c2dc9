// Outage: when the API server does not answer, every watch and every call fails at once. Outage
// turns these failures into a few log lines: the outage began (with advice), it lasts, it is over.
// Thread safe; owned by an ApiClient, which logs.
#pragma once

#include <optional>
#include <string>

#include "base/clock.h"
#include "base/mutex.h"

namespace stowage::k8sclient {

class Outage {
 public:
  enum class Kind {
    kNoConnection,   // the connection was refused or lost, or DNS or TLS failed
    kNoCredentials,  // the client has no credentials
    kRefused,        // 401: the server does not accept the credentials
  };
  struct Report {
    bool over = false;
    std::string advice;       // what to do, while it lasts
    base::Duration lasted{};  // so far
  };

  // Returns a report to log for the first failure and then once a minute, and otherwise nullopt. A
  // new outage is not reported within seconds of the previous report.
  std::optional<Report> onFailure(Kind kind, const std::string& error, base::SteadyTime now);
  // Returns a report to log if this is the first response after a logged outage.
  std::optional<Report> onAnswer(base::SteadyTime now);

 private:
  base::Mutex mutex_;
  std::optional<base::SteadyTime> since_ GUARDED_BY(mutex_);
  std::optional<base::SteadyTime> logged_at_ GUARDED_BY(mutex_);
  bool logged_ GUARDED_BY(mutex_) = false;  // whether the current outage has been logged
};

}  // namespace stowage::k8sclient
